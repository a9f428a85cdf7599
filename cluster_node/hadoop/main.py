"""Look at the servers of Hadoop on this node. Usage: hadoop STEP.

status           print the state of the servers
metrics FILE     write that state for the node exporter
healthy SERVER   succeed if a server works
active SERVER    succeed if this node's NameNode or ResourceManager is the active one
loading          print how far the NameNode has started; "" if it could take over
hand-over        make the other NameNode the active one, if this one is
finish [--check] create the shared directories, and wait until drained DataNodes are decommissioned
"""

import json
import time
from collections.abc import Callable
from functools import partial
from typing import Any

from cluster_node.base.advancing import wait_while_advancing
from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.metrics import write_samples
from cluster_node.base.steps import run_step
from cluster_node.base.waiting import wait_for
from cluster_node.hadoop import state
from cluster_node.hadoop.connections import SETTINGS
from cluster_node.hadoop.pages import (
    HDFS,
    Page,
    Settings,
    active_address,
    ha_state,
    read_bean,
    read_page,
    web_hdfs,
)

SHARED_FOLDERS = ("/tmp", "/user")  # noqa: S108 (in HDFS)
RETRY_SECONDS, ELECTION_SECONDS, STALLED_SECONDS = 1, 180, 600


def write_metrics(settings: Settings, path: str) -> None:
    """Write the file for the node exporter."""
    write_samples(path, "cluster_hadoop", state.samples(settings["node"], state.status(settings)))


def journal_works(settings: Settings) -> bool:
    """Return whether the JournalNode takes writes. Otherwise, the restart of the next one would stop HDFS."""
    if (found := state.journal_state(settings)) == "behind":
        run(HDFS, "dfsadmin", "-rollEdits")  # it can join only at the beginning of a segment
    return found == "up"


def nodemanager_works(settings: Settings) -> bool:
    """Return whether the NodeManager answers, and the active ResourceManager gives it work."""
    manager = active_address(settings, "resourcemanager")
    answers = read_page(settings["address"], "nodemanager", "/ws/v1/node/info")
    return bool(manager and answers and state.nodemanagers(settings, manager)[settings["node"]] == "up")


CHECKS: dict[str, Callable[[Settings], object]] = {
    "journalnode": journal_works,
    "namenode": lambda it: read_page(it["address"], "namenode", "/startupProgress"),
    "datanode": state.datanode_works,
    "resourcemanager": lambda it: (
        ha_state(it["address"], "resourcemanager") and active_address(it, "resourcemanager")
    ),
    "nodemanager": nodemanager_works,
}


def healthy(settings: Settings, server: str) -> None:
    """Raise RefusedError unless a server works."""
    if not CHECKS[server](settings):
        time.sleep(RETRY_SECONDS)  # the caller repeats at once, which would slow down the server's start
        raise RefusedError(f"the {server} does not answer, or has not joined the other servers")


def active(settings: Settings, server: str) -> None:
    """Raise RefusedError unless this node's server is the active one."""
    if ha_state(settings["address"], server) != "active":
        raise RefusedError(f"this {server} is not active")


def loading(settings: Settings) -> str:
    """Return the NameNode's progress. If all of HDFS is starting, it does not wait for the DataNodes."""
    own = settings["address"]
    if ha_state(own, "namenode") not in ("active", "standby"):
        return (
            f"loading the metadata: {read_page(own, 'namenode', '/startupProgress').get('percentComplete', 0):.0%}"
        )
    reason, other = (
        read_bean(own, "namenode", "NameNodeInfo").get("Safemode", ""),
        active_address(settings, "namenode"),
    )
    is_serving = other and not read_bean(other, "namenode", "NameNodeInfo").get("Safemode")
    return str(reason) if is_serving else ""


def hand_over(settings: Settings) -> None:
    """Make the other NameNode the active one. Raises RefusedError if its failover controller stays unready."""
    [other] = settings["nodes"]["namenode"].keys() - {settings["node"]}
    for attempts_left in (2, 1, 0):  # the other controller may still be starting
        try:
            if ha_state(settings["address"], "namenode") == "active":
                run(HDFS, "haadmin", "-failover", settings["node"], other)
        except RefusedError:
            if not attempts_left:
                raise


def finish(settings: Settings, mode: str = "") -> dict[str, Any]:
    """Do what remains after all servers run, and report it. Only the active NameNode does anything."""
    is_check, own = mode == "--check", settings["address"]
    if not is_check:
        failure = "no NameNode has become active; see: cluster logs -s cluster-hadoop-zkfc"
        wait_for(partial(active_address, settings, "namenode"), ELECTION_SECONDS, failure, 1.0)
    if ha_state(own, "namenode") != "active":
        return {"actions": [], "diff": ""}
    folders = [path for path in SHARED_FOLDERS if not web_hdfs(own, path, "op=GETFILESTATUS")]
    nodes = leaving_nodes(settings)
    if not is_check:
        for path in folders:
            create = partial(web_hdfs, own, path, "op=MKDIRS&permission=1777", "PUT")
            wait_for(create, ELECTION_SECONDS, f"HDFS refuses to create {path}; see: cluster status", 1.0)
        wait_for_decommission(settings)
    actions = [*(f"create {path} in HDFS" for path in folders), *(f"decommission {node}" for node in nodes)]
    return {"actions": actions, "diff": ""}


def leaving_nodes(settings: Settings) -> list[str]:
    """Return the drained DataNodes whose blocks are not yet known to be safe on other nodes."""
    if not settings["decommissioned"]:
        return []
    namenode = active_address(settings, "namenode")
    states = state.datanodes(settings, namenode) if namenode else {}
    return [node for node in settings["decommissioned"] if states.get(node) != "decommissioned"]


def delayed_deletions(values: Page, now: float) -> str:
    """Return a further reason for a stalled decommission, if the NameNode deletes no blocks yet; otherwise ""."""
    seconds = values.get("BlockDeletionStartTime", 0) / 1000 - now
    if seconds <= 0 or not values.get("PendingDeletionBlocks"):
        return ""
    return (
        ". Or a surplus copy is in the way of a new one: after its start, the NameNode deletes nothing for "
        f"{seconds // 60 + 1:.0f} more minutes. Repeat the command then."
    )


def wait_for_decommission(settings: Settings) -> None:
    """Wait while blocks are copied. Raises RefusedError if that stops before the end."""

    def bean(name: str) -> Page:
        return read_bean(active_address(settings, "namenode") or settings["address"], "namenode", name)

    def blocks_left() -> list[int]:
        nodes = json.loads(bean("NameNodeInfo").get("DecomNodes", "{}"))
        return [row["underReplicatedBlocks"] for row in nodes.values()]

    def failure() -> str:
        return (
            f"{', '.join(leaving_nodes(settings))} has {sum(blocks_left())} blocks with too few other copies. "
            "The other DataNodes may be full or too few, or a file is open: hdfs dfsadmin -listOpenFiles"
            f"{delayed_deletions(bean('FSNamesystemState'), time.time())}"
        )

    wait_while_advancing(lambda: not leaving_nodes(settings), blocks_left, STALLED_SECONDS, failure, 2.0)


STEPS: dict[str, Callable[..., Any]] = {
    "status": state.status,
    "metrics": write_metrics,
    "healthy": healthy,
    "active": active,
    "loading": loading,
    "hand-over": hand_over,
    "finish": finish,
}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {name: partial(step, read_json(SETTINGS)) for name, step in STEPS.items()})
