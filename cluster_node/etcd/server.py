"""The etcd server of this node: its data directory, and its first start."""

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cluster_node.base import data_unit
from cluster_node.base.commands import run
from cluster_node.base.files import write_atomically
from cluster_node.etcd.client import PEER_PORT, Client

UNIT, DEFRAGMENT = "etcd", "cluster-etcd-defragment.timer"
FOLDER = Path("/var/lib/cluster-etcd")
DATA = FOLDER / "data"
# This file exists until a new cluster has started for the first time. Until then, the cluster has no accounts, and
# no application has used it.
INCOMPLETE = FOLDER / "incomplete"
# The unit starts only if data or this file exists. That keeps a node without data from starting a new cluster.
FIRST_START = Path("/run/cluster/etcd.env")
START_SECONDS, DEFRAGMENT_SECONDS = 60.0, 600.0
# Attempts are short, because a request sent without a majority stays blocked even after the majority is back.
ATTEMPT_SECONDS = 2.0


def has_data() -> bool:
    """Return whether this node has the data of a member."""
    return (DATA / "member/wal").is_dir()


def peer_url(address: str) -> str:
    """Return the URL at which other members reach a node."""
    return f"https://{address}:{PEER_PORT}"


def start_first(settings: Mapping[str, Any], members: Mapping[str, str], state: str) -> None:
    """Start the server without data.

    A member that joins has no space quota at first. It replays old writes whose space the other members have
    already freed, so it could reach the quota. That would stop writes in the whole cluster.

    Args:
        members: The peer URL of each member, by name.
        state: "new" to form a new cluster, or "existing" to join one.
    """
    initial = ",".join(f"{name}={url}" for name, url in members.items())
    FOLDER.mkdir(exist_ok=True)  # the sandbox of the unit needs it
    os.makedirs(FIRST_START.parent, exist_ok=True)
    write_atomically(
        FIRST_START,
        f"ETCD_INITIAL_CLUSTER={initial}\nETCD_INITIAL_CLUSTER_STATE={state}\n"
        f"ETCD_INITIAL_CLUSTER_TOKEN={settings['cluster']}\n"
        + ("ETCD_QUOTA_BACKEND_BYTES=-1\n" if state == "existing" else ""),
    )
    data_unit.start(UNIT)


def end_first_start(settings: Mapping[str, Any]) -> None:
    """Defragment a new member to free the space of the replayed writes, then restart it with its quota."""
    if FIRST_START.exists():
        here = Client(settings, settings["node"])
        here.log_in()
        here.call("maintenance/defragment", DEFRAGMENT_SECONDS)
        FIRST_START.unlink()
        run("systemctl", "stop", UNIT)
        data_unit.start(UNIT)
        wait_for_majority(settings)


def wait_for_majority(settings: Mapping[str, Any], seconds: float = START_SECONDS) -> None:
    """Wait until this node votes in a cluster with a majority. Raises RefusedError with the last log lines."""
    here = Client(settings, settings["node"])
    why = "etcd found no majority of its cluster"
    data_unit.wait_until_votes(UNIT, lambda: here.has_quorum(ATTEMPT_SECONDS), seconds, why)


def retire(state: str = "") -> None:
    """Take etcd on this node out of service.

    `state` is "stopped" if etcd has already exited and systemd is waiting for this program.
    """
    data_unit.retire(UNIT, DATA, DEFRAGMENT, stopped=state == "stopped")


def set_aside() -> str:
    """Stop the server and rename its data. Return the new path; empty if there is no data."""
    aside = data_unit.set_aside(UNIT, DATA)
    FIRST_START.unlink(missing_ok=True)
    INCOMPLETE.unlink(missing_ok=True)
    return aside
