"""Replace the vault key in such a way that the secrets can still be decrypted after any interruption.

The new key is stored in a second file before the secrets are encrypted with it. The new key replaces the old one
only after a successful test decryption. Until then, code that reads the secrets tries both keys. The old key is
kept afterwards, because other files, such as the key of a certificate, might still be encrypted with the old key.
"""

from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import replace, sync_directory
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import KEY_FILE_ENV, Vault, VaultKey, can_decrypt, decrypt, encrypt


def rekey(secrets: Secrets) -> Path:
    """Encrypt the secrets with a new key, and return the key's path. Resume an earlier call that was interrupted.

    Raises ClusterError if `cluster` cannot replace the key. In that case, nothing has been changed.
    """
    key = require_replaceable_key(secrets)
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


def require_replaceable_key(secrets: Secrets) -> VaultKey:
    """Return the key if its file can be replaced. Otherwise raise ClusterError (exit 2) with instructions."""
    path = secrets.path
    if not isinstance(secrets.encryptor, Vault):
        raise ClusterError(
            "these secrets are encrypted with sops, which manages its own keys",
            where=str(path),
            hint=f"run `sops rotate -i {path}`; if the recipients have changed, run `sops updatekeys {path}`",
            code=Exit.USAGE,
        )
    if not path.exists():
        hint = "`cluster up` creates them"
        raise ClusterError("there are no secrets yet", where=str(path), hint=hint, code=Exit.USAGE)
    key = secrets.encryptor.key
    if key.is_helper:
        raise ClusterError(
            "the key comes from a helper program and cannot be replaced here",
            where=str(key.path),
            why=f"{KEY_FILE_ENV} points to this program",
            hint="store a new key where the helper reads it, keep the old one in a file, then: "
            f"ansible-vault rekey --vault-password-file OLD --new-vault-password-file {key.path} {path}",
            code=Exit.USAGE,
        )
    return key


def is_encrypted_with(ciphertext: bytes, key: VaultKey) -> bool:
    """Return whether this key exists and decrypts the secrets."""
    return key.path.exists() and can_decrypt(ciphertext, key.read(key.path))


def reencrypt(secrets: Secrets, key: VaultKey, ciphertext: bytes) -> None:
    """Create the new key, encrypt the secrets with it, and check the result.

    If the check fails, restore the old secrets file.
    """
    plaintext = secrets.encryptor.decrypt(ciphertext, secrets.path)
    if not key.successor.path.exists():  # reuse an existing new key: another cluster might already use it
        key.successor.create()
    new_key = key.successor.read(secrets.path)
    replace(secrets.path, encrypt(plaintext, new_key))
    if decrypt(secrets.path.read_bytes(), new_key, secrets.path) != plaintext:
        replace(secrets.path, ciphertext)
        reason = "the file did not contain what was written"
        raise ClusterError("the key was not changed", where=str(secrets.path), why=reason, hint="check the disk")


def install_new_key(key: VaultKey) -> Path:
    """Replace the old key with the new one, and keep the old key in a file in the same directory."""
    path = key.successor.path.with_name(key.successor.path.name.removesuffix(".new"))
    if path.exists():
        key.store_old_key(path.read_bytes().strip())
    key.successor.path.replace(path)
    sync_directory(path.parent)
    return path
