"""Manage the keys of the cluster's ACME accounts. They are RSA keys, because the nodes' client needs those."""

import base64
import json
from hashlib import sha256

from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.serialization import load_pem_private_key

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import rsa_private_key
from cluster_cli.security.secrets.store import Secrets


def account_key(secrets: Secrets, name: str, *, dry: bool = False) -> str:
    """Return the account key in the secret `name` as PEM, and create it if necessary.

    With `dry`, a new key is not stored.
    """
    if dry and name not in secrets.names():
        return rsa_private_key()
    return secrets.ensure(name, rsa_private_key)


def load_account_key(key: str) -> rsa.RSAPrivateKey:
    """Load an account key from PEM. Raises ClusterError if it is not an RSA key."""
    private_key = load_pem_private_key(key.encode(), password=None)
    if not isinstance(private_key, rsa.RSAPrivateKey):
        raise ClusterError("an ACME account key is not an RSA key", hint="restore secrets.yml from its backup")
    return private_key


def thumbprint(key: str) -> str:
    """Return the thumbprint of the account's key (RFC 7638). Load balancers use it to answer challenges."""
    numbers = load_account_key(key).public_key().public_numbers()
    e, n = (base64url(number.to_bytes((number.bit_length() + 7) // 8)) for number in (numbers.e, numbers.n))
    members = {"e": e, "kty": "RSA", "n": n}
    return base64url(sha256(json.dumps(members, separators=(",", ":"), sort_keys=True).encode()).digest())


def base64url(data: bytes) -> str:
    """Return bytes as base64url without padding, as ACME requires."""
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()
