"""Replace the key of the secrets file in such a way that the secrets can be decrypted after any interruption.

The new key is stored in a second file before the secrets are encrypted with it. The new key replaces the old one
only after a successful test decryption. Until then, readers try both keys. The old key is kept, because other
files, such as the key of a certificate, may be encrypted with it.
"""

from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import replace, sync_directory
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import KEY_FILE_ENV, Vault, VaultKey, decrypt, encrypt, opens


def rekey(secrets: Secrets) -> Path:
    """Encrypt the secrets with a new key, and return the key's path. Resume an earlier call that was interrupted.

    Raises ClusterError if the key cannot be replaced here; then nothing was changed.
    """
    key = replaceable(secrets)
    with secrets.locked():
        try:
            encrypted = secrets.path.read_bytes()
            if not is_encrypted_with(encrypted, key.successor):
                reencrypt(secrets, key, encrypted)
            return install_new_key(key)
        except OSError as error:
            raise ClusterError(
                "the key was not changed",
                where=str(error.filename or key.path),
                why=error.strerror or str(error),
                hint="the old key is still valid; make the directory writable, then run this again",
            ) from None


def replaceable(secrets: Secrets) -> VaultKey:
    """Return the key if its file can be replaced. If not, raise ClusterError (exit 2) with what to do instead."""
    path = secrets.path
    if not isinstance(secrets.seal, Vault):
        raise ClusterError(
            "these secrets are encrypted with sops, which manages its own keys",
            where=str(path),
            hint=f"sops rotate -i {path}; after a change of the recipients: sops updatekeys {path}",
            code=Exit.USAGE,
        )
    if not path.exists():
        hint = "cluster up creates them"
        raise ClusterError("there are no secrets yet", where=str(path), hint=hint, code=Exit.USAGE)
    key = secrets.seal.key
    if key.is_helper:
        raise ClusterError(
            "the key comes from a helper program and cannot be replaced here",
            where=str(key.path),
            why=f"{KEY_FILE_ENV} points to it",
            hint="store a new key where the helper reads it, keep the old one in a file, then: "
            f"ansible-vault rekey --vault-password-file OLD --new-vault-password-file {key.path} {path}",
            code=Exit.USAGE,
        )
    return key


def is_encrypted_with(sealed: bytes, key: VaultKey) -> bool:
    """Return whether this key exists and decrypts the secrets."""
    return key.path.exists() and opens(sealed, key.existing(key.path))


def reencrypt(secrets: Secrets, key: VaultKey, sealed: bytes) -> None:
    """Create the new key, encrypt the secrets with it, and check the file. Restore the old file if that fails."""
    plain = secrets.seal.decrypt(sealed, secrets.path)
    if not key.successor.path.exists():  # keep an existing new key: a cluster that shares it may use it
        key.successor.make()
    fresh = key.successor.existing(secrets.path)
    replace(secrets.path, encrypt(plain, fresh))
    if decrypt(secrets.path.read_bytes(), fresh, secrets.path) != plain:
        replace(secrets.path, sealed)
        why = "the file did not contain what was written"
        raise ClusterError("the key was not changed", where=str(secrets.path), why=why, hint="check the disk")


def install_new_key(key: VaultKey) -> Path:
    """Replace the old key with the new one, and keep the old one in a file in the same directory."""
    path = key.successor.path.with_name(key.successor.path.name.removesuffix(".new"))
    if path.exists():
        key.keep_old(path.read_bytes().strip())
    key.successor.path.replace(path)
    sync_directory(path.parent)
    return path
