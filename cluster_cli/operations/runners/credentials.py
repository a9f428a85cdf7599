"""Issue the TLS certificates of the runners and of the control machine, and sign work."""

import base64
import json
import ssl
import time
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import cached_property
from typing import cast

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from cluster_cli.base.memory_files import memory_file
from cluster_cli.security.secrets.runner_secrets import AUTHORITY, RUNNER_SECRETS, SIGNING_KEY
from cluster_cli.security.secrets.store import Secrets

RECEPTOR_NAME = x509.ObjectIdentifier("1.3.6.1.4.1.2312.19.1")  # Receptor needs its node's ID under this name
UTF8_STRING = 0x0C  # the tag in DER
AUTHORITY_NAME = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "cluster runners")])
AUTHORITY_DAYS, RUNNER_DAYS, CLIENT_DAYS = 3650, 825, 7
SIGNATURE_SECONDS = 900  # also the difference between the clocks that is tolerated


@dataclass(frozen=True)
class Credentials:
    """The private keys of a cluster's authority for runners, and for the signatures of work, as PEM."""

    authority_pem: str = field(repr=False)
    signing_pem: str = field(repr=False)

    @classmethod
    def of(cls, secrets: Secrets) -> "Credentials":
        """Return the credentials in a cluster's secrets. Create them if they are missing."""
        entries = secrets.ensure_all({secret.name: secret.generate for secret in RUNNER_SECRETS})
        return cls(entries[AUTHORITY].value, entries[SIGNING_KEY].value)

    @cached_property
    def _authority_key(self) -> ec.EllipticCurvePrivateKey:
        key = serialization.load_pem_private_key(self.authority_pem.encode(), None)
        return cast(ec.EllipticCurvePrivateKey, key)

    @cached_property
    def _signing_key(self) -> rsa.RSAPrivateKey:
        pem = self.signing_pem.encode()  # the key is our own, and its validation would take 0.2 s
        key = serialization.load_pem_private_key(pem, None, unsafe_skip_rsa_key_validation=True)
        return cast(rsa.RSAPrivateKey, key)

    @property
    def verification_key(self) -> bytes:
        """The public key with which a runner checks signatures."""
        return self._signing_key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)

    def authority_certificate(self) -> bytes:
        """Return a certificate of the authority. It is not stored: any one with the same name and key will do."""
        usage = x509.KeyUsage(False, False, False, False, False, True, True, False, False)  # certificates, CRLs
        return self._sign(
            self._builder(AUTHORITY_NAME, self._authority_key.public_key(), AUTHORITY_DAYS)
            .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
            .add_extension(usage, critical=True)
        )

    def runner_certificate(self, runner: str, node_id: str, public_key: bytes) -> bytes:
        """Return the certificate for a runner's public key. It does not allow the runner to act as a client."""
        key = cast(ec.EllipticCurvePublicKey, serialization.load_pem_public_key(public_key))
        receptor_name = x509.OtherName(RECEPTOR_NAME, bytes([UTF8_STRING, len(node_id)]) + node_id.encode())
        names = [x509.DNSName(server_name(runner)), receptor_name]
        return self._issue(runner, key, RUNNER_DAYS, ExtendedKeyUsageOID.SERVER_AUTH, names)

    @cached_property
    def tls(self) -> ssl.SSLContext:
        """The TLS settings of the control machine, with a new key that exists only in memory."""
        key = ec.generate_private_key(ec.SECP256R1())
        names: list[x509.GeneralName] = [x509.DNSName("control")]
        certificate = self._issue("control", key.public_key(), CLIENT_DAYS, ExtendedKeyUsageOID.CLIENT_AUTH, names)
        context = ssl.create_default_context(cadata=self.authority_certificate().decode())
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        private_key = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
        with memory_file(certificate + private_key) as descriptor:
            context.load_cert_chain(f"/proc/self/fd/{descriptor}")
        return context

    def signature(self, node_id: str) -> str:
        """Return Receptor's signature for work on one node: a JSON Web Token (RFC 7519)."""
        parts = ({"alg": "RS512", "typ": "JWT"}, {"aud": [node_id], "exp": int(time.time()) + SIGNATURE_SECONDS})
        signed = b".".join(base64url(json.dumps(part).encode()) for part in parts)
        return (
            signed + b"." + base64url(self._signing_key.sign(signed, padding.PKCS1v15(), hashes.SHA512()))
        ).decode()

    def _issue(
        self,
        name: str,
        key: ec.EllipticCurvePublicKey,
        days: int,
        usage: x509.ObjectIdentifier,
        names: list[x509.GeneralName],
    ) -> bytes:
        issuer = x509.AuthorityKeyIdentifier.from_issuer_public_key(self._authority_key.public_key())
        return self._sign(
            self._builder(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)]), key, days)
            .add_extension(x509.ExtendedKeyUsage([usage]), critical=False)
            .add_extension(x509.SubjectAlternativeName(names), critical=False)
            .add_extension(issuer, critical=False)
        )

    def _builder(self, subject: x509.Name, key: ec.EllipticCurvePublicKey, days: int) -> x509.CertificateBuilder:
        now = datetime.now(UTC)
        return x509.CertificateBuilder(
            AUTHORITY_NAME,
            subject,
            key,
            x509.random_serial_number(),
            now - timedelta(days=1),
            now + timedelta(days),
        ).add_extension(x509.SubjectKeyIdentifier.from_public_key(key), critical=False)

    def _sign(self, builder: x509.CertificateBuilder) -> bytes:
        return builder.sign(self._authority_key, hashes.SHA256()).public_bytes(Encoding.PEM)


def server_name(runner: str) -> str:
    """Return the name in a runner's certificate. It does not depend on the address at which it is reached."""
    return f"{runner}.runner"


def base64url(data: bytes) -> bytes:
    """Return the data in the encoding of JSON Web Tokens."""
    return base64.urlsafe_b64encode(data).rstrip(b"=")
