"""Read the names, dates and signatures of TLS certificates."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    PublicFormat,
    load_pem_private_key,
    load_pem_public_key,
)
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from cluster_cli.base.addresses import is_address
from cluster_cli.base.errors import ClusterError

PURPOSES = {
    "server": frozenset({ExtendedKeyUsageOID.SERVER_AUTH}),
    "client": frozenset({ExtendedKeyUsageOID.CLIENT_AUTH}),
    "both": frozenset({ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH}),
}


@dataclass(frozen=True)
class CertificateInfo:
    """The content of a certificate.

    Attributes:
        names: The DNS names for which it is valid.
        addresses: The IP addresses for which it is valid.
        usage: "server", "client" or "both"; empty for any other usage.
        issuer: The name of the CA that signed it.
        serial: The serial number, in hexadecimal.
        begins: The time from which it is valid.
        ends: The time at which it expires.
    """

    names: frozenset[str]
    addresses: frozenset[str]
    usage: str
    issuer: str
    serial: str
    begins: datetime
    ends: datetime

    @property
    def lifetime(self) -> timedelta:
        """Return the certificate's lifetime."""
        return self.ends - self.begins

    def renewal_time(self) -> datetime:
        """Return the time at which renewal becomes due: the start of the last third of the lifetime."""
        return self.ends - self.lifetime / 3

    def is_overdue(self, now: datetime) -> bool:
        """Return whether less than a quarter of the lifetime is left. The node should have renewed it by then."""
        return now >= self.ends - self.lifetime / 4

    def days_left(self, now: datetime) -> float:
        """Return the number of days until the certificate expires; negative if it has expired."""
        return round((self.ends - now) / timedelta(days=1), 1)


def read_chain(text: str, where: str = "") -> tuple[x509.Certificate, ...]:
    """Return the certificates in a PEM text, in their order. Raises ClusterError if there are none."""
    try:
        certificates = tuple(x509.load_pem_x509_certificates(text.encode()))
    except ValueError:
        certificates = ()
    if not certificates:
        hint = "it must begin with -----BEGIN CERTIFICATE-----; convert a DER file with `openssl x509 -inform der`"
        raise ClusterError("this is not a certificate in PEM format", where=where, hint=hint)
    return certificates


def describe(certificate: x509.Certificate) -> CertificateInfo:
    """Return the content of a certificate."""
    names, addresses = alternative_names(certificate)
    return CertificateInfo(
        names=names,
        addresses=addresses,
        usage=usage_of(certificate),
        issuer=common_name(certificate.issuer),
        serial=f"{certificate.serial_number:x}",
        begins=certificate.not_valid_before_utc,
        ends=certificate.not_valid_after_utc,
    )


def alternative_names(certificate: x509.Certificate) -> tuple[frozenset[str], frozenset[str]]:
    """Return the DNS names and addresses in the Subject Alternative Name extension.

    Both sets are empty if the certificate lacks this extension (RFC 5280 section 4.2.1.6).
    """
    try:
        extension = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except x509.ExtensionNotFound:
        return frozenset(), frozenset()
    return (
        frozenset(extension.get_values_for_type(x509.DNSName)),
        frozenset(map(str, extension.get_values_for_type(x509.IPAddress))),
    )


def usage_of(certificate: x509.Certificate) -> str:
    """Return "server", "client" or "both" according to the extended key usage; empty for any other usage."""
    try:
        declared = frozenset(certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value)
    except x509.ExtensionNotFound:
        return ""
    return next((usage for usage, purposes in PURPOSES.items() if purposes == declared), "")


def common_name(name: x509.Name) -> str:
    """Return the common name, or the whole name if there is none."""
    attributes = name.get_attributes_for_oid(NameOID.COMMON_NAME)
    return str(attributes[0].value) if attributes else name.rfc4514_string()


def is_signed_by(certificate: x509.Certificate, authority: x509.Certificate) -> bool:
    """Return whether this CA signed the certificate."""
    try:
        certificate.verify_directly_issued_by(authority)
    except (ValueError, TypeError, InvalidSignature):
        return False
    return True


def public_key_pem(certificate: x509.Certificate) -> str:
    """Return the public key of a certificate as PEM."""
    public_key = certificate.public_key()
    return public_key.public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()


def is_key_of(public_key: str, certificate: x509.Certificate) -> bool:
    """Return whether a public key (PEM) matches the certificate."""
    try:
        key = load_pem_public_key(public_key.encode())
    except ValueError:
        return False
    return key.public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode() == public_key_pem(
        certificate
    )


def derive_public_key(private_key: str, where: str = "") -> str:
    """Return the public key (PEM) of an unencrypted private key (PEM). Raises ClusterError for an invalid key."""
    try:
        key = load_pem_private_key(private_key.encode(), password=None)
    except (ValueError, TypeError):
        raise ClusterError(
            "this is not a private key in PEM format, or it has a passphrase",
            where=where,
            hint="convert it with `openssl pkey -in FILE -out NEW_FILE`; ansible-vault can encrypt the new file",
        ) from None
    return key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()


def fingerprint(certificate: x509.Certificate) -> str:
    """Return the SHA-256 fingerprint in the format that browsers show."""
    return certificate.fingerprint(SHA256()).hex(":").upper()


def to_pem(certificates: Iterable[x509.Certificate]) -> str:
    """Return certificates as PEM text."""
    return "".join(certificate.public_bytes(Encoding.PEM).decode() for certificate in certificates)


def split_names(names: Iterable[str]) -> tuple[frozenset[str], frozenset[str]]:
    """Split these names into DNS names and IP addresses."""
    addresses = frozenset(name for name in names if is_address(name))
    return frozenset(names) - addresses, addresses


def covers(certificate: CertificateInfo, name: str) -> bool:
    """Return whether the certificate is valid for this name or address (RFC 9525 section 6.3)."""
    if is_address(name):
        return name in certificate.addresses
    certified = {dns_name.lower() for dns_name in certificate.names}
    return name.lower() in certified or f"*.{name.lower().partition('.')[2]}" in certified


def now() -> datetime:
    """Return the current time, rounded down to whole seconds like the times in certificates."""
    return datetime.now(UTC).replace(microsecond=0)
