"""Describe the state of Hadoop's servers, for `cluster status` and for Prometheus."""

import json
import socket
from collections.abc import Iterator
from contextlib import suppress

from cluster_node.base.metrics import Sample
from cluster_node.hadoop.pages import JOURNAL_PORT, Page, Settings, active_address, ha_state, read_bean, read_page

STALE_SECONDS = 30  # after this time without a heartbeat, a NameNode avoids a DataNode
ADMIN_STATES = {
    "In Service": "up",
    "Decommissioned": "decommissioned",
    "Decommission In Progress": "decommissioning",
}


def status(settings: Settings) -> Page:
    """Return the state of this node's servers. An active server adds what it knows of the others."""
    address, servers = settings["address"], settings["servers"]
    state: Page = {it: ha_state(address, it) for it in ("namenode", "resourcemanager") if it in servers}
    if "journalnode" in servers:
        state["journalnode"] = journal_state(settings)
    if "datanode" in servers:
        state["datanode"] = "up" if registrations(read_bean(address, "datanode", "DataNodeInfo")) else None
    if state.get("namenode") == "active":
        state |= {"datanodes": datanodes(settings, address), "hdfs": file_system(address)}
    elif state.get("namenode") == "standby" and read_bean(address, "namenode", "NameNodeInfo").get("Safemode"):
        state["namenode"] = "in safe mode"
    if state.get("resourcemanager") == "active":
        state["nodemanagers"] = nodemanagers(settings, address)
    return state


def journal_state(settings: Settings) -> str | None:
    """Return "up", or "behind" if the active NameNode lists this JournalNode but does not write to it."""
    if not read_bean(settings["address"], "journalnode", "JournalNodeInfo"):
        return None
    active = active_address(settings, "namenode")
    report = read_bean(active, "namenode", "NameNodeInfo").get("NameJournalStatus", "") if active else ""
    _, is_listed, rest = report.rpartition(f"{settings['address']}:{JOURNAL_PORT} (")
    has_written = read_bean(settings["address"], "journalnode", f"Journal-{settings['name']}").get(
        "BatchesWritten"
    )
    return "behind" if is_listed and (not has_written or "re-sync" in rest.partition(",")[0]) else "up"


def registrations(info: Page) -> list[Page]:
    """Return what a DataNode says about each NameNode with which it has registered since its start."""
    return [row for row in json.loads(info.get("BPServiceActorInfo") or "[]") if row["ActorState"] == "RUNNING"]


def datanode_works(settings: Settings) -> bool:
    """Return whether the DataNode has reported its blocks to each NameNode that runs."""
    info = read_bean(settings["address"], "datanode", "DataNodeInfo")
    has_blocks = any(row["numBlocks"] for row in json.loads(info.get("VolumeInfo") or "{}").values())
    reported = sum(row["maxBlockReportSize"] != "0" or not has_blocks for row in registrations(info))
    running = sum(bool(ha_state(address, "namenode")) for address in settings["nodes"]["namenode"].values())
    return bool(reported >= max(1, running))


def datanodes(settings: Settings, namenode: str) -> dict[str, str | None]:
    """Return the state of each DataNode, as a NameNode sees it."""
    info = read_bean(namenode, "namenode", "NameNodeInfo")
    states = {
        row["xferaddr"].rpartition(":")[0]: ADMIN_STATES.get(row["adminState"], row["adminState"].lower())
        for group in ("LiveNodes", "DeadNodes")
        for row in json.loads(info.get(group, "{}")).values()
        if row["lastContact"] < STALE_SECONDS or row["adminState"] != "In Service"
    }
    return {node: states.get(address) for node, address in settings["nodes"]["datanode"].items()}


def file_system(namenode: str) -> Page | None:
    """Return the figures of HDFS; None if the NameNode does not answer."""
    info, figures = (read_bean(namenode, "namenode", name) for name in ("NameNodeInfo", "FSNamesystem"))
    if not (info and figures):
        return None
    return {
        "safe_mode": bool(info["Safemode"]),
        "used_bytes": figures["CapacityUsed"],
        "free_bytes": figures["CapacityRemaining"],
        "missing_blocks": figures["MissingBlocks"],
        "blocks_lacking_copies": figures["LowRedundancyBlocks"] + figures["PendingReconstructionBlocks"],
    }


def nodemanagers(settings: Settings, manager: str) -> dict[str, str | None]:
    """Return the state of each NodeManager that is not drained, as the active ResourceManager sees it."""
    page = read_page(manager, "resourcemanager", "/ws/v1/cluster/nodes?states=RUNNING,UNHEALTHY")
    states = {}
    for row in (page.get("nodes") or {}).get("node", ()):
        with suppress(OSError):  # the name of a node that has left the cluster
            states[socket.gethostbyname(row["nodeHostName"])] = "up" if row["state"] == "RUNNING" else "unhealthy"
    listed = settings["nodes"]["nodemanager"].items()
    return {node: states.get(address) for node, address in listed if node not in settings["drained"]}


def samples(node: str, state: Page) -> Iterator[Sample]:
    """Yield a node's state as metrics."""
    own = {
        server: {node: state[server]}
        for server in ("namenode", "journalnode", "resourcemanager")
        if server in state
    }
    others = {server: state.get(f"{server}s", {}) for server in ("datanode", "nodemanager")}
    for server, states in (own | others).items():
        for name, text in states.items():
            yield (
                "server_up",
                {"server": server, "node": name},
                text in ("active", "standby", *ADMIN_STATES.values()),
            )
    for server in sorted(own.keys() - {"journalnode"}):
        yield "active", {"server": server}, state[server] == "active"
    yield from ((name, {}, int(value)) for name, value in (state.get("hdfs") or {}).items())
