"""A TLS certificate authority: it creates a root and an issuing authority, signs certificates, and checks them.

The formats are those of X.509 (RFC 5280); the keys are ECDSA (P-384 for the root, P-256 for all others).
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

from cluster_cli.base.errors import ClusterError
from cluster_cli.services.certificates.reading import (
    PURPOSES,
    Contents,
    describe,
    is_key_of,
    is_signed_by,
    public_of,
    read_chain,
    to_text,
)

CLOCK_SKEW = timedelta(minutes=5)
ROOT_LIFE = timedelta(days=3652)
ISSUING_LIFE = timedelta(days=730)
SECOND = timedelta(seconds=1)
LONGEST_COMMON_NAME = 64  # RFC 5280 appendix A.1, ub-common-name
USES = (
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
    """The DNS names and networks that an issuing authority may certify. Each name includes its subdomains."""

    names: frozenset[str]
    networks: frozenset[str]


@dataclass(frozen=True)
class Authority:
    """A signing key and its certificate chain, with the root last.

    `key` is empty while the key is kept offline.
    """

    key: str = field(repr=False)
    chain: tuple[x509.Certificate, ...]

    @classmethod
    def read(cls, text: str, where: str) -> "Authority":
        """Return the authority in a text. Raises ClusterError if the key does not match the certificate."""
        begin = text.find("-----BEGIN CERTIFICATE-----")
        authority = cls(text[:begin], read_chain(text[begin:] if begin >= 0 else "", where))
        if not is_key_of(public_of(authority.key, where), authority.certificate):
            what = "the key of a CA does not match its certificate"
            raise ClusterError(what, where=where, hint="restore it from its backup")
        return authority

    @property
    def certificate(self) -> x509.Certificate:
        """Return the certificate of this authority."""
        return self.chain[0]

    @property
    def root(self) -> x509.Certificate:
        """Return the certificate of the root, which clients trust."""
        return self.chain[-1]

    def text(self) -> str:
        """Return the key and the chain as text."""
        return self.key + to_text(self.chain)


def new_root(cluster: str, now: datetime) -> Authority:
    """Return a root authority. It has no name constraints, because the names of the cluster can change."""
    key = ec.generate_private_key(ec.SECP384R1())
    subject = name(f"{cluster} root authority", cluster)
    builder = certificate_builder(subject, subject, key.public_key(), now, now + ROOT_LIFE)
    builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=1), critical=True)
    builder = builder.add_extension(key_usage("key_cert_sign", "crl_sign"), critical=True)
    return Authority(private_text(key), (builder.sign(key, SHA384()),))


def new_issuing(root: Authority, cluster: str, scope: Scope, now: datetime) -> Authority:
    """Return an authority below the root that can certify only the scope (RFC 5280 section 4.2.1.10)."""
    key = ec.generate_private_key(ec.SECP256R1())
    subject = name(f"{cluster} issuing authority {now:%Y-%m-%d %H:%M}", cluster)
    ends = min(now + ISSUING_LIFE, root.certificate.not_valid_after_utc)
    builder = certificate_builder(subject, root.certificate.subject, key.public_key(), now, ends)
    builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
    builder = builder.add_extension(key_usage("key_cert_sign", "crl_sign"), critical=True)
    builder = builder.add_extension(authority_key_id(root.certificate), critical=False)
    builder = builder.add_extension(constraints(scope), critical=True)
    certificate = builder.sign(signer(root), SHA384())
    return Authority(private_text(key), (certificate, *root.chain))


def sign(issuing: Authority, request: str, terms: Terms, now: datetime) -> str:
    """Sign the key in a request. Return the new certificate followed by the issuing authority's, as PEM.

    Only the key is taken from the request. The content comes from the terms. Raises ClusterError if the request is
    invalid, or not signed by its own key.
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
    common = next(iter([*sorted(terms.names), *sorted(terms.addresses)]))
    subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, common[:LONGEST_COMMON_NAME])])
    builder = certificate_builder(subject, issuing.certificate.subject, key, now, ends(issuing, now, terms.life))
    builder = builder.add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
    builder = builder.add_extension(key_usage("digital_signature"), critical=True)
    builder = builder.add_extension(x509.ExtendedKeyUsage(sorted_purposes(terms.usage)), critical=False)
    builder = builder.add_extension(alternative_names(terms), critical=False)
    builder = builder.add_extension(authority_key_id(issuing.certificate), critical=False)
    return to_text((builder.sign(signer(issuing), SHA256()), issuing.certificate))


def ends(issuing: Authority, now: datetime, life: timedelta) -> datetime:
    """Return the expiry date of a new certificate. A certificate never outlives its authority."""
    return min(now + life, issuing.certificate.not_valid_after_utc)


def why_renew(chain: str, public: str, issuing: Authority, terms: Terms, now: datetime) -> str:
    """Return why a certificate needs renewal, or "" if it does not.

    Args:
        chain: The certificate, followed by its chain, in PEM format.
        public: The public part of the key that the node has now, in PEM format.
    """
    if not chain.strip():
        return "there is none"
    try:
        certificate, *above = read_chain(chain)
    except ClusterError:
        return "it cannot be read"
    contents = describe(certificate)
    if not is_key_of(public, certificate):
        return "it is for another key"
    if above != [issuing.certificate] or not is_signed_by(certificate, issuing.certificate):
        return "another CA signed it"
    if (contents.names, contents.addresses, contents.usage) != (terms.names, terms.addresses, terms.usage):
        return "its names or its usage changed"
    return why_expiring(contents, ends(issuing, contents.begins + CLOCK_SKEW, terms.life), issuing, terms, now)


def why_expiring(contents: Contents, wanted_end: datetime, issuing: Authority, terms: Terms, now: datetime) -> str:
    """Return why the dates of a certificate require a renewal, or "" if they do not.

    A certificate that expires together with its authority is not renewed early: a new one would not last longer.
    """
    if abs(contents.ends - wanted_end) > SECOND:
        return "its lifetime changed"
    if now >= contents.ends:
        return "it has expired"
    if now >= contents.renewed_from() and contents.ends < ends(issuing, now, terms.life) - SECOND:
        return "it is in the last third of its life"
    return ""


def why_unusable(issuing: Authority, root: x509.Certificate | None, scope: Scope, now: datetime) -> str:
    """Return why an issuing authority must be replaced at once, or "" if it can be used.

    `root` is the certificate of the current root, or None if the root's key is offline.
    """
    if root is not None and issuing.root != root:
        return "another root signed it"
    if not is_signed_by(issuing.certificate, issuing.root):
        return "its root did not sign it"
    if now >= issuing.certificate.not_valid_after_utc:
        return "it has expired"
    if missing := not_permitted(issuing.certificate, scope):
        return f"it is not allowed to certify {', '.join(missing)}"
    return ""


def is_due(issuing: Authority, now: datetime) -> bool:
    """Return whether an issuing authority is due for renewal: it is in the last third of its lifetime."""
    return now >= describe(issuing.certificate).renewed_from()


def not_permitted(certificate: x509.Certificate, scope: Scope) -> list[str]:
    """Return the names and networks in the scope that the authority cannot certify."""
    try:
        extension = certificate.extensions.get_extension_for_class(x509.NameConstraints).value
    except x509.ExtensionNotFound:
        return []
    permitted = extension.permitted_subtrees or []
    names = {part.value for part in permitted if isinstance(part, x509.DNSName)}
    networks = {str(part.value): part.value for part in permitted if isinstance(part, x509.IPAddress)}
    refused = [name for name in scope.names if names.isdisjoint(domains(name))]
    other_networks = scope.networks - networks.keys()
    refused += [
        text for text in other_networks if not any(is_inside(text, network) for network in networks.values())
    ]
    return sorted(refused)


def domains(name: str) -> Iterator[str]:
    """Yield a name and all its parent domains."""
    while name:
        yield name
        name = name.partition(".")[2]


def is_inside(network: str, other: object) -> bool:
    """Return whether a network is inside another one."""
    inner = ip_network(network)
    return isinstance(other, type(inner)) and inner.subnet_of(other)  # type: ignore[arg-type]


def constraints(scope: Scope) -> x509.NameConstraints:
    """Return the scope as name constraints. An IP version without a permitted network is excluded entirely."""
    permitted: list[x509.GeneralName] = [x509.DNSName(name) for name in sorted(scope.names)]
    permitted += [x509.IPAddress(ip_network(text)) for text in sorted(scope.networks)]
    versions = {ip_network(text).version for text in scope.networks}
    unused = [network for version, network in ((4, "0.0.0.0/0"), (6, "::/0")) if version not in versions]
    excluded = [x509.IPAddress(ip_network(network)) for network in unused]
    return x509.NameConstraints(permitted or None, excluded or None)


def certificate_builder(
    subject: x509.Name, issuer: x509.Name, key: ec.EllipticCurvePublicKey, now: datetime, ends: datetime
) -> x509.CertificateBuilder:
    """Return the builder of a certificate with a random serial, valid from five minutes before `now`."""
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key)
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - CLOCK_SKEW)
        .not_valid_after(ends)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key), critical=False)
    )


def authority_key_id(certificate: x509.Certificate) -> x509.AuthorityKeyIdentifier:
    """Return the identifier of the authority's key."""
    identifier = certificate.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
    return x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(identifier)


def alternative_names(terms: Terms) -> x509.SubjectAlternativeName:
    """Return the extension with the names and addresses of a certificate."""
    names: list[x509.GeneralName] = [x509.DNSName(name) for name in sorted(terms.names)]
    return x509.SubjectAlternativeName(
        [*names, *(x509.IPAddress(ip_address(address)) for address in sorted(terms.addresses))]
    )


def sorted_purposes(usage: str) -> list[x509.ObjectIdentifier]:
    """Return the extended key usages in a stable order."""
    return sorted(PURPOSES[usage], key=lambda purpose: purpose.dotted_string)


def key_usage(*granted: str) -> x509.KeyUsage:
    """Return a key usage with only these values."""
    return x509.KeyUsage(**{use: use in granted for use in USES})


def name(common: str, organisation: str) -> x509.Name:
    """Return a distinguished name."""
    return x509.Name(
        [
            x509.NameAttribute(NameOID.ORGANIZATION_NAME, organisation),
            x509.NameAttribute(NameOID.COMMON_NAME, common[:LONGEST_COMMON_NAME]),
        ]
    )


def private_text(key: ec.EllipticCurvePrivateKey) -> str:
    """Return a private key as PEM. It is not encrypted, because the secrets file is."""
    return key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()


def signer(authority: Authority) -> ec.EllipticCurvePrivateKey:
    """Return the authority's key. Raises ClusterError if it has another type."""
    key = load_pem_private_key(authority.key.encode(), password=None)
    if isinstance(key, ec.EllipticCurvePrivateKey):
        return key
    raise ClusterError("the key of a CA is not an ECDSA key")
