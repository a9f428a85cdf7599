"""Manage this node's etcd server: its data directory and its first start."""

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cluster_node.base import data_unit, removed_service
from cluster_node.base.commands import run
from cluster_node.base.files import read_json, write_atomically
from cluster_node.etcd.client import SETTINGS, Client, client_port, time_limit

UNIT, DEFRAGMENT_TIMER = "etcd", "cluster-etcd-defragment.timer"
FOLDER = Path("/var/lib/cluster-etcd")
DATA_DIR = FOLDER / "data"
# This file exists until a new cluster has started for the first time. Until then, the cluster's data can be
# discarded, because the cluster has no accounts and no application has used it.
INCOMPLETE_MARKER = FOLDER / "incomplete"
# The unit starts only if the node has data or this file exists, so a node without data cannot start a new
# cluster by accident.
FIRST_START_FILE = Path("/run/cluster/etcd.env")
START_TIMEOUT = 60.0  # without progress
# Time limit for one check whether this member has a majority. The limit is short, because a request that is sent
# while there is no majority stays blocked even after the majority is back.
ATTEMPT_TIMEOUT = 2.0


def has_data() -> bool:
    """Return whether this node has the data of a member."""
    return (DATA_DIR / "member/wal").is_dir()


def peer_url(settings: Mapping[str, Any], node: str) -> str:
    """Return the URL at which other members reach a node."""
    return f"https://{settings['addresses'][node]}:{client_port(settings) + 1}"


def start_without_data(settings: Mapping[str, Any], members: Mapping[str, str], state: str) -> None:
    """Start the server without data.

    A joining member starts without a space quota. It replays old writes whose space the other members have already
    freed, so it can need more space than they do. If it had a quota and reached it, writes would stop in the whole
    cluster.

    Args:
        members: The peer URL of each member, by name.
        state: "new" to form a new cluster, or "existing" to join one.
    """
    initial = ",".join(f"{name}={url}" for name, url in members.items())
    FOLDER.mkdir(exist_ok=True)  # the unit's sandbox requires this directory
    os.makedirs(FIRST_START_FILE.parent, exist_ok=True)
    write_atomically(
        FIRST_START_FILE,
        f"ETCD_INITIAL_CLUSTER={initial}\nETCD_INITIAL_CLUSTER_STATE={state}\n"
        f"ETCD_INITIAL_CLUSTER_TOKEN={settings['cluster']}\n"
        + ("ETCD_QUOTA_BACKEND_BYTES=-1\n" if state == "existing" else ""),
    )
    data_unit.start(UNIT)


def finish_first_start(settings: Mapping[str, Any]) -> None:
    """Finish the first start of a member that has joined without a space quota (see `start_without_data`).

    Defragment the member to free the space of the replayed writes, then restart the member with its quota.
    """
    if FIRST_START_FILE.exists():
        client = Client(settings, settings["node"])
        client.log_in()
        client.call("maintenance/defragment", time_limit(client.size()))
        FIRST_START_FILE.unlink()
        run("systemctl", "stop", UNIT)
        data_unit.start(UNIT)
        wait_for_majority(settings)


def wait_for_majority(settings: Mapping[str, Any], seconds: float = START_TIMEOUT) -> None:
    """Wait until this node is a voting member and has a majority. Raises RefusedError with the last log lines."""
    client = Client(settings, settings["node"])
    failure = "etcd did not reach a majority of its cluster"
    data_unit.wait_until_voting(UNIT, DATA_DIR, lambda: client.has_quorum(ATTEMPT_TIMEOUT), seconds, failure)


def start_progress() -> dict[str, str]:
    """Return how far this member's start has come (see `data_unit.start_progress`)."""
    settings = read_json(SETTINGS)
    return data_unit.start_progress(UNIT, DATA_DIR, Client(settings, settings["node"]).has_quorum(ATTEMPT_TIMEOUT))


def retire(state: str = "") -> None:
    """Take etcd on this node out of service.

    `state` is "stopped" if etcd has already exited. In that case, the caller is the unit's ExecStopPost command,
    and only this member was removed. Otherwise, the whole service was.
    """
    renamed = data_unit.retire(UNIT, DATA_DIR, DEFRAGMENT_TIMER, stopped=state == "stopped")
    if state != "stopped":
        removed_service.remember(DATA_DIR, read_json(SETTINGS)["cluster"], renamed)


def bring_back() -> None:
    """Put the data in place that this node had when the service was removed."""
    removed_service.bring_back(DATA_DIR, read_json(SETTINGS)["cluster"])


def set_aside() -> str:
    """Stop the server and rename its data. Return the new path, or "" if there is no data."""
    new_path = data_unit.set_aside(UNIT, DATA_DIR)
    removed_service.forget(DATA_DIR, read_json(SETTINGS)["cluster"])
    FIRST_START_FILE.unlink(missing_ok=True)
    INCOMPLETE_MARKER.unlink(missing_ok=True)
    return new_path
