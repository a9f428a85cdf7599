"""Encrypt the secrets with ansible-vault, and manage its key."""

import os
import subprocess
from dataclasses import dataclass, field
from datetime import UTC, datetime
from glob import escape
from pathlib import Path

from platformdirs import user_config_path

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import replace, sync_directory, write_temporary
from cluster_cli.base.keys import password
from cluster_cli.security.secrets.vault_format import decrypt_aes256, encrypt_aes256, is_encrypted

KEY_FILE_ENV = "CLUSTER_VAULT_KEY_FILE"
HELPER_SECONDS = 120
KEY_MISSING_MESSAGE = "the vault key is missing"


@dataclass(frozen=True)
class VaultKey:
    """The file with the vault key, which encrypts the secrets.

    Attributes:
        is_managed: Whether `cluster` creates the file and checks its permissions. It is false if the path comes
            from CLUSTER_VAULT_KEY_FILE.
    """

    path: Path
    is_managed: bool

    @classmethod
    def for_cluster(cls, cluster: str) -> "VaultKey":
        """Return the key file: the path in CLUSTER_VAULT_KEY_FILE, or else one in the user's config directory."""
        if env_path := os.environ.get(KEY_FILE_ENV):
            return cls(Path(env_path).expanduser(), is_managed=False)
        return cls(user_config_path("cluster") / cluster / "vault-key", is_managed=True)

    @property
    def successor(self) -> "VaultKey":
        """Return the file that holds the new key while the key is being replaced."""
        real_path = Path(os.path.realpath(self.path))
        return VaultKey(real_path.with_name(f"{real_path.name}.new"), is_managed=True)

    @property
    def old_keys(self) -> tuple["VaultKey", ...]:
        """Return the replaced keys, newest first. The user's files may still be encrypted with them."""
        real_path = Path(os.path.realpath(self.path))
        paths = real_path.parent.glob(f"{escape(real_path.name)}.old-[0-9]*Z")
        return tuple(VaultKey(path, is_managed=True) for path in sorted(paths, reverse=True))

    def store_old_key(self, key_bytes: bytes) -> None:
        """Store a replaced key in a file next to the current key, unless it is already stored."""
        if key_bytes not in [key.read(key.path) for key in self.old_keys]:
            real_path = Path(os.path.realpath(self.path))
            replace(
                real_path.with_name(f"{real_path.name}.old-{datetime.now(UTC):%Y%m%dT%H%M%S.%fZ}"),
                key_bytes + b"\n",
            )

    @property
    def is_helper(self) -> bool:
        """Return whether the file is a program that prints the key."""
        return not self.is_managed and self.path.is_file() and os.access(self.path, os.X_OK)

    def read(self, needed_for: Path) -> bytes:
        """Return the key. Raises ClusterError if it is missing, empty, or readable by other users."""
        try:
            text = self._run_helper() if self.is_helper else self.path.read_bytes()
        except FileNotFoundError:
            raise ClusterError(
                KEY_MISSING_MESSAGE,
                where=str(self.path),
                why=f"{needed_for} is encrypted with it",
                hint=f"restore the key from its backup, or set {KEY_FILE_ENV} to its path",
            ) from None
        except OSError as error:
            raise self._unusable_error(error.strerror or str(error)) from None
        if self.is_managed and self.path.stat().st_mode & 0o077:
            raise self._unusable_error("other users can read it", f"chmod 600 {self.path}")
        if not text.strip():
            raise self._unusable_error("it is empty")
        return text.strip()

    def read_or_create(self) -> bytes:
        """Return the key. If the key file is missing and `cluster` manages it, create it first."""
        if self.is_managed and not self.path.exists():
            try:
                self.create()
            except OSError as error:
                raise self._unusable_error(error.strerror or str(error)) from None
        return self.read(self.path)

    def create(self) -> None:
        """Create the key file atomically. If another process created it first, keep that file."""
        self.path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        temp_path = write_temporary(self.path, f"{password()}\n".encode())
        try:
            os.link(temp_path, self.path)
        except FileExistsError:
            pass
        finally:
            temp_path.unlink()
        sync_directory(self.path.parent)

    def _run_helper(self) -> bytes:
        try:
            result = subprocess.run(
                [self.path.absolute()],
                capture_output=True,
                stdin=subprocess.DEVNULL,
                timeout=HELPER_SECONDS,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise self._unusable_error(f"the helper program did not finish within {HELPER_SECONDS} s") from None
        if result.returncode != 0:
            error_lines = result.stderr.decode(errors="replace").strip().splitlines()
            raise self._unusable_error(
                error_lines[-1] if error_lines else f"the helper program exited with code {result.returncode}"
            )
        return result.stdout

    def _unusable_error(self, reason: str, hint: str = "") -> ClusterError:
        return ClusterError(
            "the vault key cannot be used",
            where=str(self.path),
            why=reason,
            hint=hint or f"fix the file, or set {KEY_FILE_ENV} to the path of the right key",
        )


@dataclass(frozen=True)
class Vault:
    """Encrypts and decrypts in ansible-vault's format, with a vault key."""

    key: VaultKey = field(repr=False)

    def decrypt(self, ciphertext: bytes, path: Path) -> bytes:
        """Return the decrypted text of the file `path`. Raises ClusterError if the key or the file is wrong."""
        key = self.key.read(path)
        try:
            return decrypt(ciphertext, key, path)
        except ClusterError:
            for other in self._other_keys():
                if can_decrypt(ciphertext, text := other.read(path)):
                    return decrypt(ciphertext, text, path)
            raise

    def encrypt(self, plaintext: bytes, path: Path) -> bytes:
        """Return the encrypted text. During a key change, use the new key if the file `path` already uses it."""
        return encrypt(plaintext, self._key_in_use(path))

    def edit_arguments(self, path: Path) -> list[str]:
        """Return the command to edit the file `path`."""
        return ["ansible-vault", "edit", "--vault-password-file", str(self.key.path), str(path)]

    def _key_in_use(self, path: Path) -> bytes:
        if self.key.successor.path.exists() and path.exists():
            successor = self.key.successor.read(path)
            if can_decrypt(path.read_bytes(), successor):
                return successor
        return self.key.read_or_create()

    def encryption_keys(self) -> tuple[str, ...]:
        """Return all keys whose files exist: the current key, a pending new key, and the replaced keys."""
        keys = [*([self.key] if self.key.path.exists() else []), *self._other_keys()]
        return tuple(key.read(key.path).decode(errors="replace") for key in keys)

    def _other_keys(self) -> list[VaultKey]:
        """Return the pending new key, if there is one, and the replaced keys."""
        successor = self.key.successor
        return [*([successor] if successor.path.exists() else []), *self.key.old_keys]


def decrypt(ciphertext: bytes, key: bytes, path: Path) -> bytes:
    """Return the decrypted text of the file `path`. Raises ClusterError if the key or the file is wrong."""
    if not is_encrypted(ciphertext):
        raise ClusterError(
            "the secrets are not encrypted, or the file is damaged",
            where=str(path),
            why="the file has no ansible-vault header",
            hint="restore the file from its backup",
        )
    try:
        return decrypt_aes256(ciphertext, key)
    except (ValueError, IndexError):
        raise ClusterError(
            "the secrets cannot be decrypted",
            where=str(path),
            why="the key is wrong, or the file is damaged",
            hint=f"restore the file and the key from the same backup; {KEY_FILE_ENV} can point to another key",
        ) from None


def can_decrypt(ciphertext: bytes, key: bytes) -> bool:
    """Return whether this key decrypts the text."""
    try:
        decrypt(ciphertext, key, Path())
    except ClusterError:
        return False
    return True


def encrypt(plaintext: bytes, key: bytes) -> bytes:
    """Return the text encrypted in ansible-vault's format."""
    return encrypt_aes256(plaintext, key)
