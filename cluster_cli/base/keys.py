"""Generate secrets with the random number generator of the operating system."""

import secrets


def password() -> str:
    """Return 256 random bits as characters that need no quotes in configuration files."""
    return secrets.token_urlsafe(32)


def mysql_password() -> str:
    """Return 192 random bits as 32 characters. MySQL rejects a longer replication password (error 3056)."""
    return secrets.token_urlsafe(24)


def hexadecimal_key() -> str:
    """Return 256 random bits as hexadecimal digits, for chrony's key file."""
    return secrets.token_hex(32)


def ssh_private_key() -> str:
    """Return an unencrypted ed25519 key in OpenSSH's format. The key is meant to be stored in the vault."""
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

    private = Ed25519PrivateKey.generate()
    return private.private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption()).decode()


def rsa_private_key() -> str:
    """Return an unencrypted RSA key (3072 bits) as PEM. The key is meant to be stored in the vault."""
    from cryptography.hazmat.primitives.asymmetric import rsa
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

    private = rsa.generate_private_key(public_exponent=65537, key_size=3072)
    return private.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()


def ecdsa_private_key() -> str:
    """Return an unencrypted ECDSA key (P-256) as PEM. The key is meant to be stored in the vault."""
    from cryptography.hazmat.primitives.asymmetric import ec
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

    private = ec.generate_private_key(ec.SECP256R1())
    return private.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()
