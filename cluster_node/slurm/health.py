"""Drain a compute node while it is sick or an operator wants that, and return it afterwards."""

import shutil
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.slurm import gpus
from cluster_node.slurm.tools import HARDWARE, OPERATOR_REASON, OWN_PREFIX, REBOOT_REASON, Row, call, known_nodes

CHECK_SECONDS = 20.0  # slurmd ends the whole program after 60 s
FOLDERS, MIN_FREE_BYTES = ("/var/lib/slurm", "/tmp"), 32 << 20  # noqa: S108 - only the free space is read
REBOOT_MARK = Path("/run/cluster-slurm-reboot")


def failure(name: str, command: list[str]) -> str:
    """Return why a check fails; empty if it passes."""
    try:
        call(*command, seconds=CHECK_SECONDS)
    except RefusedError as error:
        return f"{name}: {error}"
    return ""


def faults(settings: Row) -> Iterator[str]:
    """Yield what would make jobs fail on this node."""
    mounted = 'mountpoint -q "$0" && stat -f "$0" >/dev/null || { echo not mounted >&2; exit 1; }'
    checks = {path: ["sh", "-c", mounted, path] for path in settings["mounts"]}
    checks |= {name: ["sh", "-c", command] for name, command in settings["checks"].items()}
    with ThreadPoolExecutor(len(checks) + 1) as pool:
        failures = pool.map(failure, checks, checks.values())
        states = gpus.describe(read_json(HARDWARE)["gpus"], CHECK_SECONDS)
        yield from (f"GPU {gpu['index']}: {gpu['fault']}" for gpu in states if gpu["fault"])
        yield from filter(None, failures)
    yield from (f"{folder} is full" for folder in FOLDERS if shutil.disk_usage(folder).free < MIN_FREE_BYTES)


def wanted_reason(settings: Row) -> str:
    """Return why the node must be drained; empty if it can run jobs."""
    if settings["drained"] or REBOOT_MARK.exists():
        return OPERATOR_REASON if settings["drained"] else REBOOT_REASON
    found = "; ".join(faults(settings)).replace('"', "'")
    return f"{OWN_PREFIX}{found}"[:300].strip() if found else ""


def change(node: Row, reason: str) -> list[str]:
    """Return the arguments of `scontrol update` that give a node this reason. Somebody else's drain is kept."""
    is_drained, is_own = "DRAIN" in node["state"], node["reason"].startswith(OWN_PREFIX)
    if (is_drained and not is_own) or reason == (node["reason"] if is_drained else ""):
        return []
    return ["State=DRAIN", f"Reason={reason}"] if reason else ["State=UNDRAIN"]


def settle(settings: Row) -> list[str]:
    """Drain or return the node. Return what that changes."""
    name, reason = settings["node"], wanted_reason(settings)
    node = known_nodes(name).get(name)
    if not (node and (arguments := change(node, reason))):
        return []
    call("scontrol", "update", f"NodeName={name}", *arguments)
    return [
        f"drain {name} in Slurm: {reason.removeprefix(OWN_PREFIX)}" if reason else f"give jobs to {name} again"
    ]
