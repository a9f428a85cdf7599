"""The names that Ceph's role and programs share, and the call of Ceph's commands."""

import json
import re
import subprocess
from dataclasses import dataclass, field
from typing import Any

from cluster_node.base.commands import systemctl
from cluster_node.base.errors import RefusedError

Row = dict[str, Any]
COMMAND = "python3 -IB /usr/local/lib/cluster/ceph"
SETTINGS, SECRETS = "/etc/cluster/ceph.json", "/etc/cluster/ceph-secrets.json"
FOLDER = "/var/lib/cluster-ceph"
MEMBERSHIP = f"{FOLDER}/fsid"  # exists once this node has seen the cluster work
METRIC, METRICS_FILE = "cluster_ceph", "/run/cluster-ceph-metrics/ceph.prom"
MONITOR_PORT, GATEWAY_PORT = 3300, 7443
MONITOR_PROCESS = "ceph-mon"
FILE_SYSTEM, IMAGE_POOL = "shares", "rbd"
CHECK_ACCOUNT, CHECK_BUCKET = "cluster", "cluster-checks"  # for verification and drills
OSDS_UNIT = "cluster-ceph-osds"  # starts and stops all OSDs of a node
SECONDS = 120


def unit(daemon: str) -> str:
    """Return the unit of a kind of daemon."""
    return OSDS_UNIT if daemon == "osd" else f"cluster-ceph-{daemon}"


def disk_name(path: str) -> str:
    """Return the name of a disk in units and directories."""
    return re.sub(r"[^\w.:-]", "_", re.sub(r"^/dev/(disk/by-\w+/)?", "", path))


def disk_unit(path: str) -> str:
    """Return the unit of the OSD on a disk."""
    return f"cluster-ceph-osd@{disk_name(path)}"


def image_unit(name: str) -> str:
    """Return the unit that maps an image."""
    return f"cluster-ceph-image@{name}"


def image_device(name: str) -> str:
    """Return the block device of a mapped image."""
    return f"/dev/rbd/{IMAGE_POOL}/{name}"


def daemon_name(daemon: str, node: str) -> str:
    """Return Ceph's name of a node's daemon or client. That of a metadata server must not begin with a digit."""
    prefixes = {"mds": "mds.n" if node[0].isdigit() else "mds.", "rgw": "client.rgw.", "client": "client.node-"}
    return prefixes.get(daemon, f"{daemon}.") + node


def is_active(name: str) -> bool:
    """Return whether a unit runs."""
    return systemctl("is-active", "--quiet", name).returncode == 0


def call(*args: str, stdin: str = "", seconds: float | None = SECONDS) -> str:
    """Run a command of Ceph, and return its output. Raises RefusedError. Without a quorum, it would wait."""
    try:
        done = subprocess.run(
            args, input=stdin, capture_output=True, errors="replace", timeout=seconds, check=False
        )
    except subprocess.TimeoutExpired:
        raise RefusedError(f"`{' '.join(args[:3])}` got no answer from Ceph within {seconds:.0f} s") from None
    if done.returncode:
        reason = (done.stderr or done.stdout).strip().rpartition("\n")[2]
        raise RefusedError(f"`{' '.join(args[:3])}` failed: {reason[-400:]}")
    return done.stdout


def ask(*args: str, seconds: float = SECONDS) -> Any:
    """Return the answer of `ceph` to a command."""
    return json.loads(call("ceph", *args, "--format=json", seconds=seconds).strip() or "null")


def objection(*args: str) -> str:
    """Return why `ceph` refuses a request, such as `osd ok-to-stop 3`; empty if it agrees."""
    try:
        call("ceph", *args, seconds=30)
    except RefusedError as error:
        return str(error).rpartition("EBUSY: ")[2]
    return ""


@dataclass
class Changes:
    """Makes changes, or with `dry` only lists them."""

    dry: bool
    actions: list[str] = field(default_factory=list)

    def make(self, text: str, *args: str, stdin: str = "") -> None:
        """Run a command. `text` describes it for the user; it is empty for a part of the previous change."""
        self.actions += [text] if text else []
        if not self.dry:
            call(*args, stdin=stdin)

    def report(self) -> Row:
        """Return the changes for the module `run_program`."""
        return {"actions": self.actions, "diff": ""}
