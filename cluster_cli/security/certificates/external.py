"""Load and check external certificates, which come from the operator's files or from an ACME service."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path

from cryptography import x509

from cluster_cli.base.certificates import (
    covers,
    derive_public_key,
    describe,
    is_key_of,
    is_signed_by,
    read_chain,
)
from cluster_cli.base.errors import ClusterError
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import Vault, VaultKey

VAULT_HEADER = b"$ANSIBLE_VAULT"


@dataclass(frozen=True)
class ExternalCertificate:
    """A certificate with its chain and its key, as PEM."""

    chain: str
    key: str = field(repr=False)

    @property
    def public_key(self) -> str:
        """Return the public key."""
        return derive_public_key(self.key)


def certificate_from_files(certificate: Path, key: Path, cluster: str) -> ExternalCertificate:
    """Return the certificate in these files. Raises ClusterError if either file is unreadable or invalid."""
    try:
        chain, key_bytes = certificate.read_text(encoding="utf-8"), key.read_bytes()
    except (OSError, UnicodeDecodeError) as error:
        reason = getattr(error, "strerror", None) or "it is not text"
        hint = "correct `certificate` and `key` in the topology, or the permissions of the files"
        where = getattr(error, "filename", None) or certificate
        raise ClusterError(
            "your own certificate cannot be read", where=str(where), why=reason, hint=hint
        ) from None
    if key_bytes.startswith(VAULT_HEADER):
        key_bytes = Vault(VaultKey.for_cluster(cluster)).decrypt(key_bytes, key)
    read_chain(chain, str(certificate))
    key_text = key_bytes.decode(errors="replace")
    derive_public_key(key_text, str(key))
    return ExternalCertificate(with_newline(chain), with_newline(key_text))


def acme_certificate(secrets: Secrets, name: str) -> ExternalCertificate | None:
    """Return the certificate from the ACME service, or None if it has not been ordered yet."""
    secret = secrets.entries().get(acme_secret_name(name))
    if secret is None:
        return None
    key, marker, chain = secret.value.partition("-----BEGIN CERTIFICATE-----")
    return ExternalCertificate(marker + chain, key)


def acme_secret_name(name: str) -> str:
    """Return the name of the secret that stores an ACME certificate and its key."""
    return f"acme_{name.replace('-', '_')}"


def certificate_problems(
    external: ExternalCertificate, names: tuple[str, ...], now: datetime
) -> Iterator[tuple[str, str]]:
    """Yield each problem of a certificate, with its solution. `names` are the host names that clients use."""
    certificate, *issuers = read_chain(external.chain)
    contents = describe(certificate)
    if not is_key_of(external.public_key, certificate):
        yield (
            "the key does not belong to the certificate",
            "set `key` to the file with the key of this certificate",
        )
    if now >= contents.ends:
        yield f"the certificate expired on {contents.ends:%Y-%m-%d}", "get a new certificate from its issuer"
    if now < contents.begins:
        yield f"the certificate is not valid before {contents.begins:%Y-%m-%d}", "use the previous one until then"
    if missing := [name for name in names if not covers(contents, name)]:
        message = f"the certificate is not valid for {', '.join(missing)}"
        yield message, "correct `names`, or get a certificate for all of them from its issuer"
    if not is_chain_in_order(certificate, *issuers):
        message = "the chain is not in order: each certificate must be followed by the one that signed it"
        yield message, "reorder the certificates in the file; the server's certificate comes first"


def is_chain_in_order(*chain: x509.Certificate) -> bool:
    """Return whether each certificate is signed by the next one (RFC 8446 section 4.4.2)."""
    return all(is_signed_by(certificate, issuer) for certificate, issuer in zip(chain, chain[1:], strict=False))


def with_newline(text: str) -> str:
    """Return the text with one newline at the end."""
    return text.rstrip("\n") + "\n"
