"""Encrypt the secrets with ansible-vault, and manage its key."""

import os
import subprocess
from dataclasses import dataclass, field
from datetime import UTC, datetime
from glob import escape
from pathlib import Path

from platformdirs import user_config_path

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import draft, replace, sync_directory
from cluster_cli.base.keys import password
from cluster_cli.security.secrets.vault_format import decrypted, is_encrypted

KEY_FILE_ENV = "CLUSTER_VAULT_KEY_FILE"
HELPER_SECONDS = 120
MISSING = "the key of the secrets is missing"


@dataclass(frozen=True)
class VaultKey:
    """The file with the vault key, which encrypts the secrets.

    Attributes:
        is_managed: Whether `cluster` creates the file and checks its permissions. It is false for a file that
            CLUSTER_VAULT_KEY_FILE names.
    """

    path: Path
    is_managed: bool

    @classmethod
    def of(cls, cluster: str) -> "VaultKey":
        """Return the file in CLUSTER_VAULT_KEY_FILE, or the one in the user's configuration directory."""
        if named := os.environ.get(KEY_FILE_ENV):
            return cls(Path(named).expanduser(), is_managed=False)
        return cls(user_config_path("cluster") / cluster / "vault-key", is_managed=True)

    @property
    def successor(self) -> "VaultKey":
        """Return the file that holds the new key while the key is being replaced."""
        real = Path(os.path.realpath(self.path))
        return VaultKey(real.with_name(f"{real.name}.new"), is_managed=True)

    @property
    def old(self) -> tuple["VaultKey", ...]:
        """Return the replaced keys, the newest first. Files of the user may still be encrypted with them."""
        real = Path(os.path.realpath(self.path))
        found = real.parent.glob(f"{escape(real.name)}.old-[0-9]*Z")
        return tuple(VaultKey(path, is_managed=True) for path in sorted(found, reverse=True))

    def keep_old(self, text: bytes) -> None:
        """Store a replaced key in a file next to this one, unless it is already stored."""
        if text not in [each.existing(each.path) for each in self.old]:
            real = Path(os.path.realpath(self.path))
            replace(real.with_name(f"{real.name}.old-{datetime.now(UTC):%Y%m%dT%H%M%S.%fZ}"), text + b"\n")

    @property
    def is_helper(self) -> bool:
        """Return whether the file is a program that prints the key."""
        return not self.is_managed and self.path.is_file() and os.access(self.path, os.X_OK)

    def existing(self, needed_for: Path) -> bytes:
        """Return the key. Raises ClusterError if it is missing, empty, or readable by other users."""
        try:
            text = self._run() if self.is_helper else self.path.read_bytes()
        except FileNotFoundError:
            raise ClusterError(
                MISSING,
                where=str(self.path),
                why=f"{needed_for} is encrypted with it",
                hint=f"restore the key from its backup, or set {KEY_FILE_ENV} to its path",
            ) from None
        except OSError as error:
            raise self._broken(error.strerror or str(error)) from None
        if self.is_managed and self.path.stat().st_mode & 0o077:
            raise self._broken("other users can read it", f"chmod 600 {self.path}")
        if not text.strip():
            raise self._broken("it is empty")
        return text.strip()

    def existing_or_new(self) -> bytes:
        """Return the key, and create it if it does not exist and the cluster manages it."""
        if self.is_managed and not self.path.exists():
            try:
                self.make()
            except OSError as error:
                raise self._broken(error.strerror or str(error)) from None
        return self.existing(self.path)

    def make(self) -> None:
        """Create the key file atomically. If another process created it first, keep that file."""
        self.path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        fresh = draft(self.path, f"{password()}\n".encode())
        try:
            os.link(fresh, self.path)
        except FileExistsError:
            pass
        finally:
            fresh.unlink()
        sync_directory(self.path.parent)

    def _run(self) -> bytes:
        try:
            done = subprocess.run(
                [self.path.absolute()],
                capture_output=True,
                stdin=subprocess.DEVNULL,
                timeout=HELPER_SECONDS,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise self._broken(f"the helper did not answer within {HELPER_SECONDS} s") from None
        if done.returncode != 0:
            said = done.stderr.decode(errors="replace").strip().splitlines()
            raise self._broken(said[-1] if said else f"the helper ended with code {done.returncode}")
        return done.stdout

    def _broken(self, why: str, hint: str = "") -> ClusterError:
        return ClusterError(
            "the key of the secrets cannot be used",
            where=str(self.path),
            why=why,
            hint=hint or f"fix the file, or set {KEY_FILE_ENV} to the path of the right one",
        )


@dataclass(frozen=True)
class Vault:
    """Encrypts with a key, in ansible-vault's format."""

    key: VaultKey = field(repr=False)

    def decrypt(self, sealed: bytes, path: Path) -> bytes:
        """Return the decrypted text of the file `path`. Raises ClusterError if the key or the file is wrong."""
        key = self.key.existing(path)
        try:
            return decrypt(sealed, key, path)
        except ClusterError:
            for other in self._others():
                if opens(sealed, text := other.existing(path)):
                    return decrypt(sealed, text, path)
            raise

    def encrypt(self, plain: bytes, path: Path) -> bytes:
        """Return the encrypted text. During a key change, use the new key if the file already uses it."""
        return encrypt(plain, self._key_in_use(path))

    def editor(self, path: Path) -> str:
        """Return the command to edit the file `path`."""
        return f"ansible-vault edit --vault-password-file {self.key.path} {path}"

    def _key_in_use(self, path: Path) -> bytes:
        if self.key.successor.path.exists() and path.exists():
            successor = self.key.successor.existing(path)
            if opens(path.read_bytes(), successor):
                return successor
        return self.key.existing_or_new()

    def texts(self) -> tuple[str, ...]:
        """Return all keys whose files exist: the current key, a pending new key, and the replaced keys."""
        keys = [*([self.key] if self.key.path.exists() else []), *self._others()]
        return tuple(key.existing(key.path).decode(errors="replace") for key in keys)

    def _others(self) -> list[VaultKey]:
        """Return the new key during a replacement, and the replaced ones."""
        successor = self.key.successor
        return [*([successor] if successor.path.exists() else []), *self.key.old]


def decrypt(sealed: bytes, key: bytes, path: Path) -> bytes:
    """Return the decrypted text of the file `path`. Raises ClusterError if the key or the file is wrong."""
    if not is_encrypted(sealed):
        raise ClusterError(
            "the secrets are not encrypted, or the file is damaged",
            where=str(path),
            why="it has no header of ansible-vault",
            hint="restore the file from its backup",
        )
    try:
        return decrypted(sealed, key)
    except (ValueError, IndexError):
        raise ClusterError(
            "the secrets cannot be decrypted",
            where=str(path),
            why="the key is wrong, or the file is damaged",
            hint=f"restore the file and the key from the same backup; {KEY_FILE_ENV} can point to another key",
        ) from None


def opens(sealed: bytes, key: bytes) -> bool:
    """Return whether this key decrypts the text."""
    try:
        decrypt(sealed, key, Path())
    except ClusterError:
        return False
    return True


def encrypt(plain: bytes, key: bytes) -> bytes:
    """Return the text encrypted in ansible-vault's format. Ansible is imported late, because that is slow."""
    from ansible.parsing.vault import VaultLib, VaultSecret

    return bytes(VaultLib().encrypt(plain, secret=VaultSecret(key)))
