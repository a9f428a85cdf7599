"""Manage the key of the cluster's ACME account."""

import base64
import json
from hashlib import sha256

from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import load_pem_private_key

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import ecdsa_private_key
from cluster_cli.contract.secret_names import ACME_ACCOUNT
from cluster_cli.security.secrets.store import Secrets

COORDINATE_BYTES = 32


def account_key(secrets: Secrets, *, dry: bool = False) -> str:
    """Return the ACME account key in PEM format, and create it if necessary.

    With `dry`, a new key is not stored.
    """
    if dry and ACME_ACCOUNT not in secrets.names():
        return ecdsa_private_key()
    return secrets.ensure(ACME_ACCOUNT, ecdsa_private_key)


def thumbprint(key: str) -> str:
    """Return the thumbprint of the account's key (RFC 7638). Load balancers use it to answer challenges."""
    private_key = load_pem_private_key(key.encode(), password=None)
    if not isinstance(private_key, ec.EllipticCurvePrivateKey):
        message, hint = "the ACME account key is not an ECDSA key", "restore secrets.yml from its backup"
        raise ClusterError(message, where=ACME_ACCOUNT, hint=hint)
    numbers = private_key.public_key().public_numbers()
    x, y = (base64url(number.to_bytes(COORDINATE_BYTES, "big")) for number in (numbers.x, numbers.y))
    members = {"crv": "P-256", "kty": "EC", "x": x, "y": y}
    return base64url(sha256(json.dumps(members, separators=(",", ":"), sort_keys=True).encode()).digest())


def base64url(data: bytes) -> str:
    """Return bytes as base64url without padding, as ACME requires."""
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()
