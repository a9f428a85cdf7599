"""Create the authorities of Kubernetes, and sign clients' certificates with them.

An authority is one text: its private key, followed by its certificate.
"""

import base64
import json
from datetime import timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from cluster_cli.base.certificates import now, read_chain, to_pem

AUTHORITY_LIFE, CLOCK_SKEW = timedelta(days=20 * 365), timedelta(minutes=5)
PEM = serialization.Encoding.PEM
USAGES = ("content_commitment", "key_encipherment", "data_encipherment", "key_agreement", "crl_sign")


def key_text(key: ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey) -> str:
    """Return a private key as PEM."""
    return key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()).decode()


def unsigned(
    subject: x509.Name, key: ec.EllipticCurvePrivateKey, life: timedelta, *, is_ca: bool
) -> x509.CertificateBuilder:
    """Return what all certificates have."""
    unused = dict.fromkeys((*USAGES, "encipher_only", "decipher_only"), False)
    return (
        x509.CertificateBuilder(subject_name=subject, public_key=key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now() - CLOCK_SKEW)
        .not_valid_after(now() + life)
        .add_extension(x509.BasicConstraints(ca=is_ca, path_length=None), critical=True)
        .add_extension(x509.KeyUsage(digital_signature=True, key_cert_sign=is_ca, **unused), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
    )


def new_authority(name: str) -> str:
    """Return a new authority."""
    key, subject = (
        ec.generate_private_key(ec.SECP256R1()),
        x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)]),
    )
    certificate = (
        unsigned(subject, key, AUTHORITY_LIFE, is_ca=True).issuer_name(subject).sign(key, hashes.SHA256())
    )
    return key_text(key) + to_pem([certificate])


def new_signing_key() -> str:
    """Return a private key for the tokens of service accounts, followed by its public key."""
    key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    public = key.public_key().public_bytes(PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
    return key_text(key) + public.decode()


def certificate_of(authority: str) -> str:
    """Return the public part of an authority."""
    return authority[authority.index("-----BEGIN CERTIFICATE") :].strip() + "\n"


def new_client(authority: str, user: str, group: str, life: timedelta) -> tuple[str, str]:
    """Return a new certificate and key with which a user of a group logs in."""
    signer = serialization.load_pem_private_key(authority.encode(), None)
    assert isinstance(signer, ec.EllipticCurvePrivateKey)
    names = (NameOID.ORGANIZATION_NAME, group), (NameOID.COMMON_NAME, user)
    key, subject = ec.generate_private_key(ec.SECP256R1()), x509.Name(x509.NameAttribute(*row) for row in names)
    certificate = (
        unsigned(subject, key, life, is_ca=False)
        .issuer_name(read_chain(certificate_of(authority))[0].subject)
        .add_extension(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.CLIENT_AUTH]), critical=False)
        .sign(signer, hashes.SHA256())
    )
    return to_pem([certificate]), key_text(key)


def kubeconfig(cluster: str, endpoint: str, authority: str, user: str, client: tuple[str, str]) -> str:
    """Return a configuration for kubectl. `client` is the result of `new_client`."""
    root, certificate, key = (
        base64.b64encode(text.encode()).decode() for text in (certificate_of(authority), *client)
    )
    name, login = json.dumps(cluster), json.dumps(f"{user}@{cluster}")
    return f"""\
apiVersion: v1
kind: Config
current-context: {login}
contexts:
  - name: {login}
    context: {{cluster: {name}, user: {login}}}
clusters:
  - name: {name}
    cluster:
      server: https://{endpoint}
      certificate-authority-data: {root}
users:
  - name: {login}
    user:
      client-certificate-data: {certificate}
      client-key-data: {key}
"""
