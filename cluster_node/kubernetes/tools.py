"""The paths of a Kubernetes node, and the way to its programs."""

import hashlib
import json
import os
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError

Settings = Mapping[str, Any]  # the content of SETTINGS; a step of the role gets further keys
SETTINGS = "/etc/cluster/kubernetes.json"
PROGRAMS = Path("/opt/cluster-kubernetes")  # has a directory for each version
CURRENT = PROGRAMS / "current"
STATE = Path("/var/lib/cluster-kubernetes")
ETCD_DATA = STATE / "etcd"
UNFINISHED = STATE / "unfinished"  # exists while the node creates or joins a cluster
APPLIED = STATE / "applied"  # the digest of the configuration that the node runs with
LOCK = Path("/run/cluster-kubernetes.lock")  # keeps the timer for certificates out of a step of a run
CONFIG = Path("/etc/kubernetes")
PKI, MANIFESTS = CONFIG / "pki", CONFIG / "manifests"
ADMIN_CONF, KUBELET_CONF = CONFIG / "admin.conf", CONFIG / "kubelet.conf"
KUBELET = Path("/var/lib/kubelet")
API_PORT, ETCD_PORT, PEER_PORT = 6443, 2379, 2380
PATH = f"{CURRENT}:{PROGRAMS}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
MAX_ERROR_LINES = 8


def attempt(*args: str | Path, stdin: str = "") -> "subprocess.CompletedProcess[str]":
    """Run a program as the cluster's administrator, and return its result."""
    environment = {**os.environ, "PATH": PATH, "KUBECONFIG": str(ADMIN_CONF), "HOME": str(STATE)}
    return subprocess.run(
        args, input=stdin, env=environment, capture_output=True, text=True, errors="replace", check=False
    )


def run(*args: str | Path, stdin: str = "") -> str:
    """Run a program, and return its output. Raises RefusedError with its last messages."""
    result = attempt(*args, stdin=stdin)
    if result.returncode:
        raise failure(result)
    return result.stdout


def failure(result: "subprocess.CompletedProcess[str]") -> RefusedError:
    """Return the error for a program that has failed."""
    lines = [line for line in (result.stderr or result.stdout).splitlines() if line and "stack trace" not in line]
    name = " ".join([Path(result.args[0]).name, *map(str, result.args[1:2])])
    return RefusedError(f"{name} failed: " + "\n".join(lines[-MAX_ERROR_LINES:]))


def digest(value: object) -> str:
    """Return a digest of plain data."""
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:32]


def installed_version() -> str:
    """Return the version of Kubernetes that this node runs; empty if it has none."""
    return CURRENT.readlink().name.removeprefix("v") if CURRENT.is_symlink() else ""


def in_container() -> bool:
    """Return whether this node is a container, which has its host's kernel."""
    return os.path.exists("/run/systemd/container")


def is_control_plane(settings: Settings) -> bool:
    """Return whether this node belongs to the control plane."""
    return settings["node"] in settings["control_plane"]


def own_address(settings: Settings) -> str:
    """Return this node's address."""
    return str(settings["nodes"][settings["node"]]["address"])
