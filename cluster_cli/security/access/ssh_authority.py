"""Act as an SSH certificate authority (CA): create keys, sign certificates, and check existing certificates.

Certificates use OpenSSH's format (PROTOCOL.certkeys). Generated keys are ed25519 keys.
"""

import secrets as csprng
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Literal

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ec import EllipticCurvePublicKey
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPublicKey
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    PublicFormat,
    SSHCertificate,
    SSHCertificateBuilder,
    SSHCertificateType,
    load_ssh_private_key,
    load_ssh_public_identity,
    load_ssh_public_key,
)
from cryptography.hazmat.primitives.serialization.ssh import SSHCertPublicKeyTypes

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import ssh_private_key
from cluster_cli.contract.secret_names import OPERATOR_KEY, SSH_AUTHORITIES
from cluster_cli.security.secrets.secret import Secret
from cluster_cli.security.secrets.store import Secrets

Kind = Literal["host", "user"]

CLOCK_SKEW = timedelta(minutes=5)
CERTIFICATE_TYPES = {"host": SSHCertificateType.HOST, "user": SSHCertificateType.USER}


@dataclass(frozen=True)
class Terms:
    """What an SSH certificate permits.

    Attributes:
        kind: Whether it is a host certificate or a user certificate.
        principals: For a host, its names and addresses. For a user, the permitted login names.
        lifetime: The validity period.
        source_addresses: The addresses or networks from which the client may connect. If the set is empty, any
            address is allowed.
        extensions: The permissions of a session, for example "permit-pty".
    """

    kind: Kind
    principals: frozenset[str]
    lifetime: timedelta
    source_addresses: frozenset[str] = frozenset()
    extensions: frozenset[str] = frozenset()

    def critical_options(self) -> dict[bytes, bytes]:
        """Return the critical options. A server that does not support one of them must refuse the certificate."""
        if not self.source_addresses:
            return {}
        return {b"source-address": ",".join(sorted(self.source_addresses)).encode()}

    def extension_options(self) -> dict[bytes, bytes]:
        """Return the extensions. A server ignores the extensions that it does not support."""
        return {name.encode(): b"" for name in self.extensions}


def host_terms(principals: Iterable[str], days: int) -> Terms:
    """Return the terms of a host certificate for these names, valid for `days`."""
    return Terms("host", frozenset(principals), timedelta(days=days))


def user_terms(principals: Iterable[str], days: int, source_addresses: Iterable[str] = ()) -> Terms:
    """Return the terms of a user certificate for these names, valid for `days`. It permits a terminal."""
    return Terms(
        "user",
        frozenset(principals),
        timedelta(days=days),
        frozenset(source_addresses),
        frozenset({"permit-pty"}),
    )


def operator_terms(principal: str, lifetime: timedelta, *, forwarding: bool) -> Terms:
    """Return the terms of an operator's certificate. It permits a terminal.

    With `forwarding`, it also permits port forwarding, which is needed to use a node as a jump host.
    """
    extensions = {"permit-pty", *(["permit-port-forwarding"] if forwarding else [])}
    return Terms("user", frozenset({principal}), lifetime, extensions=frozenset(extensions))


def new_keypair(comment: str) -> tuple[str, str]:
    """Return a private key in OpenSSH's format, and its public key."""
    private_key = ssh_private_key()
    return private_key, public_key_line(private_key, comment)


def public_key_line(private_key: str, comment: str) -> str:
    """Return the public key that belongs to a private key, as `ssh-ed25519 AAAA... comment`."""
    public_key = _load_private_key(private_key).public_key()
    return f"{public_key.public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH).decode()} {comment}".rstrip()


def sign(ca_private_key: str, public_key: str, terms: Terms, key_id: str, now: datetime) -> str:
    """Return a certificate for `public_key`. It is valid from five minutes before `now`.

    Raises ClusterError if `public_key` is not a valid public key.
    """
    if not terms.principals:  # a certificate without principals would be valid for every name
        raise ClusterError("a certificate must have a name", where=key_id)
    builder = (
        SSHCertificateBuilder()
        .type(CERTIFICATE_TYPES[terms.kind])
        .public_key(_load_public_key(public_key, key_id))
        .serial(csprng.randbits(63))
        .key_id(key_id.encode())
        .valid_principals([name.encode() for name in sorted(terms.principals)])
        .valid_after(int((now - CLOCK_SKEW).timestamp()))
        .valid_before(int((now + terms.lifetime).timestamp()))
    )
    for name, value in sorted(terms.critical_options().items()):
        builder = builder.add_critical_option(name, value)
    for name, value in sorted(terms.extension_options().items()):
        builder = builder.add_extension(name, value)
    return f"{builder.sign(_load_private_key(ca_private_key)).public_bytes().decode()} {key_id}"


def is_current(
    certificate: str, public_key: str, ca_public_key: str, terms: Terms, now: datetime, key_id: str = ""
) -> bool:
    """Return whether a certificate matches this key, CA and terms, and is not due for renewal.

    A certificate is due for renewal in the last third of its lifetime. If `key_id` is given, the certificate must
    also have that ID.
    """
    try:
        parsed = load_ssh_public_identity(certificate.encode())
        if not isinstance(parsed, SSHCertificate):
            return False
        parsed.verify_cert_signature()
    except (ValueError, InvalidSignature):
        return False
    return (
        _is_same_key(parsed.public_key(), public_key)
        and _is_same_key(parsed.signature_key(), ca_public_key)
        and _has_terms(parsed, terms)
        and key_id.encode() in (b"", parsed.key_id)
        and _has_current_dates(parsed, terms, now)
    )


def _has_terms(certificate: SSHCertificate, terms: Terms) -> bool:
    return (
        certificate.type == CERTIFICATE_TYPES[terms.kind]
        and sorted(certificate.valid_principals) == sorted(name.encode() for name in terms.principals)
        and certificate.critical_options == terms.critical_options()
        and certificate.extensions == terms.extension_options()
    )


def _has_current_dates(certificate: SSHCertificate, terms: Terms, now: datetime) -> bool:
    valid_after, valid_before = certificate.valid_after, certificate.valid_before
    lifetime_matches = abs(valid_before - valid_after - (terms.lifetime + CLOCK_SKEW).total_seconds()) <= 1
    last_third = terms.lifetime.total_seconds() / 3
    return lifetime_matches and valid_after <= now.timestamp() < valid_before - last_third


def _is_same_key(key: SSHCertPublicKeyTypes, line: str) -> bool:
    """Return whether two public keys are equal, ignoring their comments."""
    return key.public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH).split()[:2] == line.encode().split()[:2]


def _load_private_key(text: str) -> Ed25519PrivateKey:
    try:
        key = load_ssh_private_key(text.encode(), password=None)
    except ValueError:
        key = None
    if isinstance(key, Ed25519PrivateKey):
        return key
    message = "a key in the secrets is not an ed25519 private key in OpenSSH's format"
    raise ClusterError(message, hint="restore secrets.yml from its backup")


def _load_public_key(line: str, key_id: str) -> SSHCertPublicKeyTypes:
    try:
        key = load_ssh_public_key(line.encode())
    except ValueError as error:
        raise ClusterError("this is not a public key", where=key_id, why=str(error)) from None
    if isinstance(key, Ed25519PublicKey | RSAPublicKey | EllipticCurvePublicKey):
        return key
    raise ClusterError("a key of this type cannot be certified", where=key_id, hint="use an ed25519 key")


class SshAuthority:
    """A cluster's SSH host CA and user CA, and the operator's key.

    With `dry`, missing keys are generated but not stored, so that a plan can be shown without changing anything.
    """

    def __init__(self, secrets: Secrets, cluster: str, *, dry: bool = False) -> None:
        self._secrets, self._cluster, self._dry = secrets, cluster, dry

    def public_key(self, kind: Kind) -> str:
        """Return the public key of the CA that signs host or user certificates."""
        return self.public_keys(kind)[0]

    def public_keys(self, kind: Kind) -> list[str]:
        """Return a CA's trusted public keys. During a rotation there are two, and the signing key comes first."""
        return [
            public_key_line(key, f"{self._cluster} {kind} authority") for key in self._keys(SSH_AUTHORITIES[kind])
        ]

    def signing_key(self, kind: Kind) -> str:
        """Return the private key of the CA that signs host or user certificates."""
        return self._keys(SSH_AUTHORITIES[kind])[0]

    def operator_key(self) -> tuple[str, list[str]]:
        """Return the operator's private key, and the public keys that nodes accept.

        The public key that matches the private key comes first.
        """
        keys = self._keys(OPERATOR_KEY)
        return keys[0], [public_key_line(key, f"operator of {self._cluster}") for key in keys]

    def certificate(
        self, current: str, public_key: str, terms: Terms, key_id: str, now: datetime | None = None
    ) -> str:
        """Return the certificate `current` if it is still up to date, otherwise a new one for `public_key`."""
        now = now or datetime.now(UTC)
        ca_private_key = self.signing_key(terms.kind)
        if is_current(current, public_key, public_key_line(ca_private_key, ""), terms, now, key_id):
            return current
        return sign(ca_private_key, public_key, terms, key_id, now)

    def _keys(self, name: str) -> list[str]:
        """Return the accepted private keys of the secret `name`. The first one is the key to use."""
        if self._dry:
            secret = self._secrets.entries().get(name) or Secret(value=ssh_private_key())
        else:
            secret = self._secrets.ensure_all({name: ssh_private_key})[name]
        return list(secret.accepted_values.values())
