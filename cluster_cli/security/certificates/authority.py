"""Act as a TLS certificate authority (CA): create a root CA and an issuing CA, and sign and check certificates.

Certificates use X.509 (RFC 5280). Keys are ECDSA keys: P-384 for the root CA, and P-256 for everything else.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from ipaddress import ip_address, ip_network

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256, SHA384
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    load_pem_private_key,
)
from cryptography.x509.oid import NameOID

from cluster_cli.base.certificates import (
    PURPOSES,
    CertificateInfo,
    derive_public_key,
    describe,
    is_key_of,
    is_signed_by,
    read_chain,
    to_pem,
)
from cluster_cli.base.errors import ClusterError

CLOCK_SKEW = timedelta(minutes=5)
ROOT_LIFETIME = timedelta(days=3652)
# An issuing CA is renewed after half of its lifetime. The other half covers the successors that it has signed.
ISSUING_LIFETIME = timedelta(days=1096)
IN_LAST_THIRD = "it is in the last third of its lifetime"
SECOND = timedelta(seconds=1)
MAX_COMMON_NAME_LENGTH = 64  # RFC 5280 appendix A.1, ub-common-name
KEY_USAGES = (
    "digital_signature",
    "content_commitment",
    "key_encipherment",
    "data_encipherment",
    "key_agreement",
    "key_cert_sign",
    "crl_sign",
    "encipher_only",
    "decipher_only",
)


@dataclass(frozen=True)
class Terms:
    """What a certificate is issued for. `usage` is "server", "client" or "both", and `life` is its lifetime."""

    names: frozenset[str]
    addresses: frozenset[str]
    usage: str
    life: timedelta


@dataclass(frozen=True)
class Scope:
    """The DNS names and networks that an issuing CA may certify. Each name includes its subdomains."""

    names: frozenset[str]
    networks: frozenset[str]


@dataclass(frozen=True)
class Authority:
    """A CA's signing key and certificate chain. The root certificate comes last in the chain.

    `key` is empty while the key is kept offline.
    """

    key: str = field(repr=False)
    chain: tuple[x509.Certificate, ...]

    @classmethod
    def read(cls, text: str, where: str) -> "Authority":
        """Parse a CA's key and chain from PEM. Raises ClusterError if the key does not match the certificate."""
        chain_start = text.find("-----BEGIN CERTIFICATE-----")
        authority = cls(text[:chain_start], read_chain(text[chain_start:] if chain_start >= 0 else "", where))
        if not is_key_of(derive_public_key(authority.key, where), authority.certificate):
            message = "the key of a CA does not match its certificate"
            raise ClusterError(message, where=where, hint="restore it from its backup")
        return authority

    @property
    def certificate(self) -> x509.Certificate:
        """Return this CA's certificate."""
        return self.chain[0]

    @property
    def root(self) -> x509.Certificate:
        """Return the root certificate, which clients trust."""
        return self.chain[-1]

    def to_pem(self) -> str:
        """Return the key and the chain as PEM."""
        return self.key + to_pem(self.chain)


def new_root_ca(cluster: str, now: datetime) -> Authority:
    """Return a new root CA. It has no name constraints, because the cluster's host names can change."""
    key = ec.generate_private_key(ec.SECP384R1())
    subject = distinguished_name(f"{cluster} root authority", cluster)
    builder = certificate_builder(subject, subject, key.public_key(), now - CLOCK_SKEW, now + ROOT_LIFETIME)
    builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=1), critical=True)
    builder = builder.add_extension(key_usage("key_cert_sign", "crl_sign"), critical=True)
    return Authority(private_key_pem(key), (builder.sign(key, SHA384()),))


def new_issuing_ca(root: Authority, cluster: str, scope: Scope, now: datetime) -> Authority:
    """Return a new issuing CA, signed by `root` and constrained to `scope` (RFC 5280 section 4.2.1.10)."""
    key = ec.generate_private_key(ec.SECP256R1())
    subject = distinguished_name(f"{cluster} issuing authority {now:%Y-%m-%d %H:%M}", cluster)
    expires_at = min(now + ISSUING_LIFETIME, root.certificate.not_valid_after_utc)
    builder = certificate_builder(
        subject, root.certificate.subject, key.public_key(), now - CLOCK_SKEW, expires_at
    )
    builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
    builder = builder.add_extension(key_usage("key_cert_sign", "crl_sign"), critical=True)
    builder = builder.add_extension(authority_key_id(root.certificate), critical=False)
    builder = builder.add_extension(name_constraints(scope), critical=True)
    certificate = builder.sign(signing_key(root), SHA384())
    return Authority(private_key_pem(key), (certificate, *root.chain))


def sign(issuing: Authority, request: str, terms: Terms, now: datetime) -> str:
    """Sign the key in a request. Return the new certificate followed by the issuing CA's certificate, as PEM.

    Only the key is taken from the request. The rest of the certificate comes from `terms`. Raises ClusterError if
    the request is invalid, or was not signed with the key that it contains.
    """
    try:
        signing_request = x509.load_pem_x509_csr(request.encode())
    except ValueError as error:
        raise ClusterError("this is not a certificate signing request", why=str(error)) from None
    if not signing_request.is_signature_valid:
        raise ClusterError("a certificate signing request was not signed by its own key")
    key = signing_request.public_key()
    if not isinstance(key, ec.EllipticCurvePublicKey):
        raise ClusterError("a key of this type cannot be certified", hint="use an ECDSA key")
    common_name = next(iter([*sorted(terms.names), *sorted(terms.addresses)]))
    subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, common_name[:MAX_COMMON_NAME_LENGTH])])
    validity = now - backdating(terms.life), expiry_time(issuing, now, terms.life)
    builder = certificate_builder(subject, issuing.certificate.subject, key, *validity)
    builder = builder.add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
    builder = builder.add_extension(key_usage("digital_signature"), critical=True)
    builder = builder.add_extension(x509.ExtendedKeyUsage(sorted_purposes(terms.usage)), critical=False)
    builder = builder.add_extension(alternative_names(terms), critical=False)
    builder = builder.add_extension(authority_key_id(issuing.certificate), critical=False)
    return to_pem((builder.sign(signing_key(issuing), SHA256()), issuing.certificate))


def backdating(lifetime: timedelta) -> timedelta:
    """Return how long before its first use a certificate is valid, for clients whose clocks are behind."""
    return min(CLOCK_SKEW, timedelta(seconds=lifetime // SECOND // 10))


def expiry_time(issuing: Authority, now: datetime, lifetime: timedelta) -> datetime:
    """Return the expiry date of a new certificate. The date is never later than the expiry date of the CA."""
    return min(now + lifetime, issuing.certificate.not_valid_after_utc)


def renewal_reason(chain: str, public_key: str, issuing: Authority, terms: Terms, now: datetime) -> str:
    """Return why a certificate needs renewal, or "" if it does not.

    Args:
        chain: The certificate, followed by its chain, in PEM format.
        public_key: The node's current public key, in PEM format.
    """
    if not chain.strip():
        return "there is none"
    try:
        certificate, *issuers = read_chain(chain)
    except ClusterError:
        return "it cannot be read"
    contents = describe(certificate)
    if not is_key_of(public_key, certificate):
        return "it is for another key"
    if issuers != [issuing.certificate] or not is_signed_by(certificate, issuing.certificate):
        return "another CA signed it"
    if (contents.names, contents.addresses, contents.usage) != (terms.names, terms.addresses, terms.usage):
        return "its names or its usage changed"
    return expiry_reason(
        contents, expiry_time(issuing, contents.begins + backdating(terms.life), terms.life), issuing, terms, now
    )


def expiry_reason(
    contents: CertificateInfo, expected_expiry: datetime, issuing: Authority, terms: Terms, now: datetime
) -> str:
    """Return why the dates of a certificate require a renewal, or "" if they do not.

    A certificate that expires together with its CA is not renewed early. No certificate can outlast its CA, so a
    new certificate would expire at the same time.
    """
    if abs(contents.ends - expected_expiry) > SECOND:
        return "its lifetime changed"
    if now >= contents.ends:
        return "it has expired"
    if now >= contents.renewal_time() and contents.ends < expiry_time(issuing, now, terms.life) - SECOND:
        return IN_LAST_THIRD
    return ""


def unusable_reason(issuing: Authority, root: x509.Certificate | None, scope: Scope, now: datetime) -> str:
    """Return why an issuing CA must be replaced at once, or "" if it can be used.

    `root` is the current root certificate, or None if the root key is offline.
    """
    if root is not None and issuing.root != root:
        return "another root signed it"
    if not is_signed_by(issuing.certificate, issuing.root):
        return "its root did not sign it"
    if now >= issuing.certificate.not_valid_after_utc:
        return "it has expired"
    if missing := names_not_permitted(issuing.certificate, scope):
        return f"it is not allowed to certify {', '.join(missing)}"
    return ""


def is_due_for_renewal(issuing: Authority, now: datetime) -> bool:
    """Return whether an issuing CA is due for renewal. One that expires with its root is not."""
    expires = issuing.certificate.not_valid_after_utc
    return now >= expires - ISSUING_LIFETIME / 2 and expires < issuing.root.not_valid_after_utc


def names_not_permitted(certificate: x509.Certificate, scope: Scope) -> list[str]:
    """Return the names and networks in `scope` that the CA with this certificate is not allowed to certify."""
    try:
        extension = certificate.extensions.get_extension_for_class(x509.NameConstraints).value
    except x509.ExtensionNotFound:
        return []
    permitted = extension.permitted_subtrees or []
    names = {part.value for part in permitted if isinstance(part, x509.DNSName)}
    networks = {str(part.value): part.value for part in permitted if isinstance(part, x509.IPAddress)}
    refused = [name for name in scope.names if names.isdisjoint(name_and_parents(name))]
    other_networks = scope.networks - networks.keys()
    refused += [
        text for text in other_networks if not any(is_subnet_of(text, network) for network in networks.values())
    ]
    return sorted(refused)


def name_and_parents(name: str) -> Iterator[str]:
    """Yield a name and all its parent domains."""
    while name:
        yield name
        name = name.partition(".")[2]


def is_subnet_of(network: str, other: object) -> bool:
    """Return whether a network is inside another one."""
    inner = ip_network(network)
    return isinstance(other, type(inner)) and inner.subnet_of(other)  # type: ignore[arg-type]


def name_constraints(scope: Scope) -> x509.NameConstraints:
    """Return the scope as name constraints. An IP version without a permitted network is excluded entirely."""
    permitted: list[x509.GeneralName] = [x509.DNSName(name) for name in sorted(scope.names)]
    permitted += [x509.IPAddress(ip_network(text)) for text in sorted(scope.networks)]
    versions = {ip_network(text).version for text in scope.networks}
    unused = [network for version, network in ((4, "0.0.0.0/0"), (6, "::/0")) if version not in versions]
    excluded = [x509.IPAddress(ip_network(network)) for network in unused]
    return x509.NameConstraints(permitted or None, excluded or None)


def certificate_builder(
    subject: x509.Name, issuer: x509.Name, key: ec.EllipticCurvePublicKey, begins: datetime, expires_at: datetime
) -> x509.CertificateBuilder:
    """Return a builder for a certificate with a random serial number."""
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key)
        .serial_number(x509.random_serial_number())
        .not_valid_before(begins)
        .not_valid_after(expires_at)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key), critical=False)
    )


def authority_key_id(certificate: x509.Certificate) -> x509.AuthorityKeyIdentifier:
    """Return the Authority Key Identifier extension for certificates that this CA signs."""
    identifier = certificate.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
    return x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(identifier)


def alternative_names(terms: Terms) -> x509.SubjectAlternativeName:
    """Return the Subject Alternative Name extension with a certificate's names and addresses."""
    names: list[x509.GeneralName] = [x509.DNSName(name) for name in sorted(terms.names)]
    return x509.SubjectAlternativeName(
        [*names, *(x509.IPAddress(ip_address(address)) for address in sorted(terms.addresses))]
    )


def sorted_purposes(usage: str) -> list[x509.ObjectIdentifier]:
    """Return the extended key usages in a stable order."""
    return sorted(PURPOSES[usage], key=lambda purpose: purpose.dotted_string)


def key_usage(*granted: str) -> x509.KeyUsage:
    """Return a Key Usage extension that permits only the usages in `granted`."""
    return x509.KeyUsage(**{usage: usage in granted for usage in KEY_USAGES})


def distinguished_name(common_name: str, organisation: str) -> x509.Name:
    """Return a distinguished name."""
    return x509.Name(
        [
            x509.NameAttribute(NameOID.ORGANIZATION_NAME, organisation),
            x509.NameAttribute(NameOID.COMMON_NAME, common_name[:MAX_COMMON_NAME_LENGTH]),
        ]
    )


def private_key_pem(key: ec.EllipticCurvePrivateKey) -> str:
    """Return a private key as PEM. The key is not encrypted, because it is stored in the encrypted secrets."""
    return key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()


def signing_key(authority: Authority) -> ec.EllipticCurvePrivateKey:
    """Return the CA's private key. Raises ClusterError if it is not an ECDSA key."""
    key = load_pem_private_key(authority.key.encode(), password=None)
    if isinstance(key, ec.EllipticCurvePrivateKey):
        return key
    raise ClusterError("the key of a CA is not an ECDSA key")
