"""Issue the client certificates that browsers need to open the monitoring nodes' web pages."""

from datetime import datetime, timedelta

from cryptography.hazmat.primitives.serialization import BestAvailableEncryption
from cryptography.hazmat.primitives.serialization.pkcs12 import serialize_key_and_certificates

from cluster_cli.security.certificates.authority import Authority
from cluster_cli.security.certificates.client import client_certificate


def pkcs12_bundle(
    issuing: Authority, cluster: str, user: str, passphrase: str, now: datetime, lifetime: timedelta
) -> bytes:
    """Return a new key and its certificate chain as an encrypted PKCS #12 file (RFC 7292) for browsers."""
    key, certificate = client_certificate(issuing, cluster, f"browser of {user}", now, lifetime)
    friendly_name = f"{cluster}: browser of {user}".encode()
    encryption = BestAvailableEncryption(passphrase.encode())
    return serialize_key_and_certificates(friendly_name, key, certificate, issuing.chain, encryption)
