"""Locate a cluster's files on the control machine, following the XDG Base Directory Specification."""

import hashlib
import os
import tempfile
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from platformdirs import user_cache_path, user_state_path

PACKAGE = Path(__file__).resolve().parents[1]


def bundled_path(name: str) -> Path:
    """Return the path of a file or directory that ships with this program, in the wheel or in the checkout."""
    bundled = PACKAGE / "bundle" / name
    return bundled if bundled.exists() else PACKAGE.parent / name


def private_directory(folder: Path) -> Path:
    """Return the directory. If it is missing, create it with mode 0700."""
    folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    return folder


def cache_dir() -> Path:
    """Return the XDG cache directory of this program. Create the directory if it is missing."""
    return private_directory(user_cache_path("cluster"))


def runtime_root() -> Path:
    """Return this program's directory in XDG_RUNTIME_DIR, or else in the system's temporary directory."""
    configured = os.environ.get("XDG_RUNTIME_DIR")
    if configured and os.access(configured, os.W_OK):
        return Path(configured) / "cluster"
    return Path(tempfile.gettempdir()) / f"cluster-{os.getuid()}"


@dataclass(frozen=True)
class ClusterPaths:
    """The paths of a cluster's files on the control machine.

    Attributes:
        topology: The absolute path of the topology file.
        name: The cluster's name.
    """

    topology: Path
    name: str

    @cached_property
    def state(self) -> Path:
        """The state directory, which holds the known hosts, the lab's SSH key and past runs."""
        return private_directory(user_state_path("cluster") / self.name)

    @cached_property
    def sockets(self) -> Path:
        """The directory of SSH control sockets. Its path must be short: a socket path is limited to 108 bytes."""
        folder = private_directory(runtime_root() / hashlib.sha256(str(self.state).encode()).hexdigest()[:8])
        if folder.stat().st_uid != os.getuid():
            raise PermissionError(f"{folder} belongs to another user")
        return folder

    @property
    def secrets(self) -> Path:
        """The encrypted secrets file next to the topology: secrets.sops.yml if it exists, else secrets.yml."""
        sops_file = self.topology.parent / "secrets.sops.yml"
        return sops_file if sops_file.exists() else self.topology.parent / "secrets.yml"

    @property
    def grants(self) -> Path:
        """The list of issued SSH certificates. It is next to the topology, so that other operators can see it."""
        return self.topology.parent / "access.jsonl"

    @property
    def known_hosts(self) -> Path:
        """The file with the SSH host keys of this cluster's nodes."""
        return self.state / "known_hosts"

    @property
    def operator_key(self) -> Path:
        """The private SSH key for access to lab nodes (the containers of a local test cluster)."""
        return self.state / "operator_ed25519"

    @property
    def lock(self) -> Path:
        """The lock file of this cluster."""
        return self.state / "lock"
