"""Declare the secrets with which the control machine proves itself to its runners."""

from cluster_cli.base.keys import ecdsa_private_key
from cluster_cli.contract.declarations import SecretDeclaration

AUTHORITY, SIGNING_KEY = "runners_authority", "runners_signing_key"
REPLACEMENT = "delete it from the secrets file, then run `cluster runners setup --new-keys`"


def rsa_private_key() -> str:
    """Return an unencrypted RSA key as PEM. Receptor accepts no other kind of key for signatures."""
    from cryptography.hazmat.primitives.asymmetric import rsa
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

    private = rsa.generate_private_key(public_exponent=65537, key_size=3072)
    return private.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()


RUNNER_SECRETS = (
    SecretDeclaration(
        AUTHORITY,
        "signs the TLS certificates of the runners and of the control machine",
        ecdsa_private_key,
        needed_names=lambda topology: [AUTHORITY] if topology.runners else [],
        stages=(),
        why_not_rotatable="a runner trusts only one authority",
        leak_hint=REPLACEMENT,
    ),
    SecretDeclaration(
        SIGNING_KEY,
        "signs the work that the runners accept",
        rsa_private_key,
        needed_names=lambda topology: [SIGNING_KEY] if topology.runners else [],
        stages=(),
        why_not_rotatable="a runner trusts only one key",
        leak_hint=REPLACEMENT,
    ),
)
