"""Create a cluster's secrets as needed, and store them encrypted in the topology's directory."""

import os
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import lru_cache
from io import StringIO
from pathlib import Path
from typing import Any, Protocol

from filelock import FileLock, Timeout
from ruamel.yaml import YAML
from ruamel.yaml.error import YAMLError
from ruamel.yaml.representer import SafeRepresenter

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import replace
from cluster_cli.security.secrets.secret import Secret, parse_secret
from cluster_cli.security.secrets.sops import SUFFIX, Sops
from cluster_cli.security.secrets.vault import Vault, VaultKey

LOCK_SECONDS = 60
Entries = dict[str, Secret]


class Encryptor(Protocol):
    """Encrypts and decrypts the secrets file."""

    def decrypt(self, ciphertext: bytes, path: Path) -> bytes:
        """Return the decrypted text of the file `path`."""

    def encrypt(self, plaintext: bytes, path: Path) -> bytes:
        """Return the encrypted text for the file `path`."""

    def edit_arguments(self, path: Path) -> list[str]:
        """Return the command to edit the file `path`."""

    def encryption_keys(self) -> tuple[str, ...]:
        """Return the encryption keys, so that they can be redacted from all output."""


@dataclass(frozen=True)
class Secrets:
    """Named secrets in one encrypted YAML file."""

    path: Path
    encryptor: Encryptor = field(repr=False)

    @classmethod
    def open(cls, path: Path, cluster: str) -> "Secrets":
        """Open a cluster's secrets file `path`. The file does not have to exist yet."""
        path = Path(os.path.realpath(path))
        if not path.name.endswith(SUFFIX):
            return cls(path, Vault(VaultKey.for_cluster(cluster)))
        refuse_two_files(path)
        return cls(path, Sops())

    def names(self) -> list[str]:
        """Return the sorted names of all secrets. Raises ClusterError if they cannot be read."""
        return sorted(self.entries())

    def get(self, name: str) -> str:
        """Return the value of a secret. Raises ClusterError if it is missing or cannot be read."""
        return self.entry(name).value

    def entry(self, name: str) -> Secret:
        """Return a secret with its metadata. Raises ClusterError if it is missing or cannot be read."""
        try:
            return self.entries()[name]
        except KeyError:
            raise ClusterError(
                f"there is no secret called {name!r}",
                where=str(self.path),
                why="it has not been created yet, or the file is from another cluster",
                hint="`cluster up` creates missing secrets",
            ) from None

    def entries(self) -> Entries:
        """Return all secrets by name. Raises ClusterError if they cannot be read."""
        try:
            ciphertext = self.path.read_bytes()
        except FileNotFoundError:
            return {}
        except OSError as error:
            raise ClusterError(
                "the secrets cannot be read",
                where=str(self.path),
                why=error.strerror or str(error),
                hint="run as the user who owns the file",
            ) from None
        # Users enable sops by creating an empty file, so an empty sops file means that there are no secrets yet.
        return (
            self._parse(self.encryptor.decrypt(ciphertext, self.path)) if ciphertext or not self._uses_sops else {}
        )

    def preload(self) -> None:
        """Fill the caches that make `entries` fast. Files encrypted with sops are not cached."""
        if not self._uses_sops:
            self.entries()

    def ensure(self, name: str, generate: Callable[[], str]) -> str:
        """Return the value of a secret, and create it with `generate` if it does not exist.

        If several processes call this method at the same time, they all get the same value.
        """
        return self.ensure_all({name: generate})[name].value

    def ensure_all(self, generators: Mapping[str, Callable[[], str]]) -> Entries:
        """Create the secrets in `generators` that do not exist yet, and return all secrets."""
        entries = self.entries()
        missing = {name: generate() for name, generate in generators.items() if name not in entries}
        if not missing:
            return entries
        timestamp = datetime.now(UTC).isoformat(timespec="seconds")
        with self.locked():
            current = self.entries()
            created = {name: Secret(value=value, made=timestamp) for name, value in missing.items()}
            self._write(created | current)
            return created | current

    def update(self, change: Callable[[Mapping[str, str]], Mapping[str, str | None]]) -> None:
        """Change secrets under the lock.

        `change` is called with the current values by name, and returns the values to store. A value of None
        removes that secret.
        """
        timestamp = datetime.now(UTC).isoformat(timespec="seconds")
        with self.locked():
            current = self.entries()
            changed = change({name: secret.value for name, secret in current.items()})
            if not changed:
                return
            unchanged = {name: secret for name, secret in current.items() if name not in changed}
            self._write(
                unchanged | {name: Secret(value=value, made=timestamp) for name, value in changed.items() if value}
            )

    def enter(self, name: str, value: str) -> bool:
        """Store a value that the user supplies. Return whether the secret existed."""
        with self.locked():
            current = self.entries()
            self._write(current | {name: Secret(value=value)})
            return name in current

    def advance(self, name: str, generate: Callable[[], str], **partners: Callable[[], str]) -> Secret:
        """Advance a secret's rotation to its next step. `generate` supplies the new value for the first step.

        The `partners` advance with it, in the same write.
        """
        new_values = {key: make() for key, make in {name: generate, **partners}.items()}
        with self.locked():
            current = self.entries()
            for key, value in new_values.items():
                current[key] = self.entry(key).after_next_step(value, datetime.now(UTC))
            self._write(current)
            return current[name]

    def export_plaintext(self) -> bytes:
        """Return all secrets as plaintext, for a backup that is encrypted separately.

        `restore` accepts this plaintext.
        """
        entries = self.entries()
        return dump_yaml({name: entries[name].to_dict() for name in sorted(entries)})

    def restore(self, plaintext: bytes) -> None:
        """Replace all secrets with the secrets in `plaintext`."""
        with self.locked():
            self._write(self._parse(plaintext))

    def values_to_redact(self) -> dict[str, tuple[str, ...]]:
        """Return all values that must be redacted, by secret name."""
        by_name = {name: secret.all_values for name, secret in self.entries().items()}
        return by_name | {"vault_key": self.encryptor.encryption_keys()}

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Hold the lock on the secrets file. Raises ClusterError if waiting for the lock times out."""
        lock = FileLock(self.path.with_name(f".{self.path.name}.lock"), mode=0o600)
        try:
            self.path.parent.mkdir(parents=True, exist_ok=True)
            held = lock.acquire(timeout=LOCK_SECONDS)
        except Timeout:
            raise ClusterError(
                "the secrets are in use by another run",
                where=str(self.path),
                why=f"its lock was not released within {LOCK_SECONDS} s",
                hint="wait for the other run to finish, then try again",
                code=Exit.LOCKED,
            ) from None
        except OSError as error:
            raise unwritable_error(self.path, error) from None
        with held:
            yield

    @property
    def _uses_sops(self) -> bool:
        return isinstance(self.encryptor, Sops)

    def _parse(self, plaintext: bytes) -> Entries:
        try:
            return dict(parse_entries(plaintext))
        except (YAMLError, ValueError, AttributeError):  # hide the original message: it might contain secrets
            raise ClusterError(
                "the secrets are not a map of names to strings",
                where=str(self.path),
                why="the file was edited by hand",
                hint="correct it with `cluster secrets edit`",
            ) from None

    def _write(self, entries: Entries) -> None:
        ciphertext = self.encryptor.encrypt(
            dump_yaml({name: entries[name].to_dict() for name in sorted(entries)}), self.path
        )
        try:
            replace(self.path, ciphertext)
        except OSError as error:
            raise unwritable_error(self.path, error) from None


@lru_cache(maxsize=2)  # a run reads the secrets several times
def parse_entries(plaintext: bytes) -> Entries:
    """Parse the decrypted content of the secrets file."""
    values = YAML(typ="safe", pure=True).load(plaintext.decode()) or {}
    return {str(name): parse_secret(value) for name, value in values.items()}


class QuotingRepresenter(SafeRepresenter):
    """Writes every string in quotes, so that YAML readers do not convert it to a number or a boolean."""

    def represent_quoted(self, value: str) -> Any:
        """Return a string in quotes."""
        return self.represent_scalar("tag:yaml.org,2002:str", value, style='"')


QuotingRepresenter.add_representer(str, QuotingRepresenter.represent_quoted)


def dump_yaml(values: Mapping[str, Any]) -> bytes:
    """Return the content of the secrets file as unencrypted YAML."""
    yaml, text = YAML(typ="safe", pure=True), StringIO()
    yaml.Representer = QuotingRepresenter
    yaml.dump(dict(values), text)
    return text.getvalue().encode()


def refuse_two_files(path: Path) -> None:
    """Raise ClusterError if an ansible-vault secrets file exists next to the sops file `path`."""
    other = path.with_name("secrets.yml")
    if other.exists():
        raise ClusterError(
            "there are two secrets files",
            where=f"{other} and {path.name}",
            why="a cluster can use only one secrets file",
            hint=f"remove one of them; to migrate, encrypt the output of `ansible-vault view {other}` with sops",
            code=Exit.USAGE,
        )


def unwritable_error(path: Path, error: OSError) -> ClusterError:
    """Return the error for a file that cannot be written."""
    return ClusterError(
        "the secrets cannot be written",
        where=str(path),
        why=error.strerror or str(error),
        hint=f"make {path.parent} writable, and check the free disk space",
    )
