"""Certificates that the cluster's authority did not issue: from the operator's files, or from an ACME service."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path

from cryptography import x509

from cluster_cli.base.errors import ClusterError
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import Vault, VaultKey
from cluster_cli.services.certificates.reading import (
    covers,
    describe,
    is_key_of,
    is_signed_by,
    public_of,
    read_chain,
)

VAULTED = b"$ANSIBLE_VAULT"


@dataclass(frozen=True)
class ExternalCertificate:
    """A certificate with its chain and its key, as PEM."""

    chain: str
    key: str = field(repr=False)

    @property
    def public(self) -> str:
        """Return the public key."""
        return public_of(self.key)


def certificate_from_files(certificate: Path, key: Path, cluster: str) -> ExternalCertificate:
    """Return the certificate in these files. Raises ClusterError if one is not readable or not valid."""
    try:
        chain, private = certificate.read_text(encoding="utf-8"), key.read_bytes()
    except (OSError, UnicodeDecodeError) as error:
        why = getattr(error, "strerror", None) or "it is not text"
        hint = "correct `certificate` and `key` in the topology, or the permissions of the files"
        raise ClusterError(
            "your own certificate cannot be read", where=str(certificate), why=why, hint=hint
        ) from None
    if private.startswith(VAULTED):
        private = Vault(VaultKey.of(cluster)).decrypt(private, key)
    read_chain(chain, str(certificate))
    text = private.decode(errors="replace")
    public_of(text, str(key))
    return ExternalCertificate(with_newline(chain), with_newline(text))


def acme_certificate(secrets: Secrets, name: str) -> ExternalCertificate | None:
    """Return the certificate from the ACME service; None if it was not ordered yet."""
    secret = secrets.entries().get(acme_secret(name))
    if secret is None:
        return None
    key, begin, chain = secret.value.partition("-----BEGIN CERTIFICATE-----")
    return ExternalCertificate(begin + chain, key)


def acme_secret(name: str) -> str:
    """Return the name of the secret with an ACME certificate and its key."""
    return f"acme_{name.replace('-', '_')}"


def certificate_problems(
    external: ExternalCertificate, names: tuple[str, ...], now: datetime
) -> Iterator[tuple[str, str]]:
    """Yield each problem of a certificate, with its solution. `names` are the host names that clients use."""
    certificate, *above = read_chain(external.chain)
    contents = describe(certificate)
    if not is_key_of(external.public, certificate):
        yield (
            "the key does not belong to the certificate",
            "set `key` to the file with the key of this certificate",
        )
    if now >= contents.ends:
        yield f"the certificate expired on {contents.ends:%Y-%m-%d}", "get a new one from its issuer"
    if now < contents.begins:
        yield f"the certificate is not valid before {contents.begins:%Y-%m-%d}", "use the previous one until then"
    if missing := [name for name in names if not covers(contents, name)]:
        what = f"the certificate is not for {', '.join(missing)}"
        yield what, "correct `names`, or get a certificate for all of them from its issuer"
    if not is_ordered(certificate, *above):
        what = "the chain is not in order: each certificate must be followed by the one that signed it"
        yield what, "reorder the certificates in the file; the server's certificate comes first"


def is_ordered(*chain: x509.Certificate) -> bool:
    """Return whether each certificate is signed by the next one (RFC 8446 section 4.4.2)."""
    return all(is_signed_by(lower, upper) for lower, upper in zip(chain, chain[1:], strict=False))


def with_newline(text: str) -> str:
    """Return the text with one newline at the end."""
    return text.rstrip("\n") + "\n"
