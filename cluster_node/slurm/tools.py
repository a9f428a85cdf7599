"""The paths and names of Slurm on a node, and calls of its commands."""

import json
import subprocess
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError

COMMAND = "python3 -IB /usr/local/lib/cluster/slurm"
HEALTH_PROGRAM, TOKEN_KEY = "/usr/local/lib/cluster/slurm-health", "/etc/slurm/token.key"
SETTINGS, COMPUTE_SETTINGS = Path("/etc/cluster/slurm.json"), Path("/etc/cluster/slurm-compute.json")
HARDWARE = Path("/etc/cluster/slurm-hardware.json")
DUMPS = Path("/var/lib/cluster-slurm-dumps")
MAIL_PROGRAM, MAIL_SETTINGS = "/usr/local/lib/cluster/slurm-mail", Path("/etc/slurm/mail.json")
MAIL_QUEUE = Path("/var/lib/cluster-slurm-mail")
METRIC, METRICS_FILE = "cluster_slurm", "/run/cluster-slurm-metrics/slurm.prom"
FEATURE_PREFIX = "in_"  # followed by the name of a partition
OWN_PREFIX = "cluster: "  # begins the reason of each drain that these programs may also end
OPERATOR_REASON, REBOOT_REASON = f"{OWN_PREFIX}drained by an operator", f"{OWN_PREFIX}reboot for the GPU driver"
ACCOUNTING_PORT = 6819
WORKING = ("idle", "mixed", "allocated")
SECONDS = 40.0

Row = dict[str, Any]


def call(*args: str, seconds: float = SECONDS, stdin: str = "") -> str:
    """Return a command's output. Raises RefusedError if it is missing, fails, or takes too long."""
    try:
        done = subprocess.run(
            args, input=stdin, capture_output=True, text=True, errors="replace", timeout=seconds, check=False
        )
    except subprocess.TimeoutExpired:
        raise RefusedError(f"{args[0]} gave no answer within {seconds:g} s") from None
    except OSError as error:
        raise RefusedError(f"{args[0]} cannot be run: {error.strerror}") from None
    if done.returncode:
        last = (done.stderr.strip() or done.stdout.strip()).rpartition("\n")[2]
        raise RefusedError(last[:200] or f"{args[0]} exited with code {done.returncode}")
    return done.stdout


def state_word(flags: list[str]) -> str:
    """Return one word for the flags of a node.

    >>> state_word(["MIXED", "DRAIN", "DYNAMIC_NORM"]), state_word(["IDLE", "NOT_RESPONDING"])
    ('draining', 'silent')
    """
    if "DRAIN" in flags and flags[0] != "DOWN":
        return "drained" if flags[0] == "IDLE" and "COMPLETING" not in flags else "draining"
    return "silent" if "NOT_RESPONDING" in flags and flags[0] != "DOWN" else flags[0].lower()


def known_nodes(name: str = "", seconds: float = SECONDS) -> dict[str, Row]:
    """Return what the controller knows of the compute nodes, by name. With `name`, others may be left out."""
    try:
        text = call("scontrol", "--json", "show", "nodes", *filter(None, [name]), seconds=seconds)
    except RefusedError:
        if not name:
            raise
        return known_nodes(seconds=seconds)  # this works if only the name is unknown
    reply = json.loads(text)
    if reply.get("errors"):
        raise RefusedError(f"scontrol failed: {reply['errors'][0].get('description')}")
    return {row["name"]: row for row in reply["nodes"] if row.get("name")}


def jobs_on(node: str) -> list[str]:
    """Return the IDs of the jobs that use a node."""
    return call("squeue", "--all", "--noheader", "--format=%i", f"--nodelist={node}").split()
