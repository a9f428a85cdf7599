"""Read this node's view of the cluster from crm_mon and Corosync."""

import re
from collections.abc import Iterator
from typing import Any
from xml.etree import ElementTree as ET

from cluster_node.base.commands import command_output

Row = dict[str, Any]
SECONDS = 10
OWN_ID = "runtime.votequorum.this_node_id"
FENCE_EVENTS = 10  # only the latest are reported
NODE_STATES = ("unclean", "pending", "shutdown", "maintenance", "standby", "online")  # the first that applies
MEMBER_STATES = ("online", "standby", "maintenance")
REFUSING_CODES = ("2", "5")  # of an agent: invalid parameter, not installed
ACTIVE_ROLES = ("Started", "Promoted", "Unpromoted")


def cluster_state() -> Row:
    """Return the view of Pacemaker; {} if it does not answer."""
    return parse_monitor(command_output("crm_mon", "--output-as=xml", "--include=all", seconds=SECONDS))


def full_state() -> Row:
    """Return the views of Pacemaker and Corosync."""
    keys = command_output("corosync-cmapctl", "nodelist.", "quorum.", "runtime.votequorum.", seconds=SECONDS)
    links = parse_links(keys, command_output("corosync-cmapctl", "-m", "stats", "stats.knet.", seconds=SECONDS))
    device = None
    if "quorum.device.model" in keys:
        device = bool(re.search(r"State:\s+Connected", command_output("corosync-qdevice-tool", "-s", seconds=3)))
    return {**cluster_state(), "links": links, "quorum_device": device}


def parse_keys(text: str) -> dict[str, str]:
    """Return the keys that corosync-cmapctl has printed."""
    return dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", text, re.MULTILINE))


def listed_nodes(keys: dict[str, str]) -> dict[str, dict[str, str]]:
    """Return the entries of Corosync's node list, by node ID."""
    rows: dict[str, dict[str, str]] = {}
    for key, value in keys.items():
        if match := re.fullmatch(r"nodelist\.node\.(\d+)\.(\w+)", key):
            rows.setdefault(match[1], {})[match[2]] = value
    return {row["nodeid"]: row for row in rows.values()}


def parse_links(settings: str, statistics: str) -> dict[str, dict[str, bool]]:
    """Return whether each link to another member works, by node and by the link's number."""
    keys, links = parse_keys(settings), dict[str, dict[str, bool]]()
    nodes = listed_nodes(keys)
    for key, value in parse_keys(statistics).items():
        match = re.fullmatch(r"stats\.knet\.node(\d+)\.link(\d+)\.connected", key)
        if match and match[1] in nodes and match[1] != keys.get(OWN_ID):
            links.setdefault(nodes[match[1]]["name"], {})[match[2]] = value == "1"
    return links


def parse_monitor(text: str) -> Row:
    """Return the state that the XML of crm_mon describes; {} if it describes none."""
    try:
        root = ET.fromstring(text)  # noqa: S314  # written by Pacemaker
    except ET.ParseError:
        return {}
    if (coordinator := root.find("summary/current_dc")) is None:
        return {}
    nodes = {
        node.attrib["name"]: next((state for state in NODE_STATES if node.get(state) == "true"), "offline")
        if "true" in (node.get("online"), node.get("unclean"), node.get("pending"))
        else "offline"
        for node in root.iterfind("nodes/node")
    }
    events = [fence_event(event) for event in root.iterfind("fence_history/fence_event")]
    return {
        "quorum": coordinator.get("with_quorum") == "true",
        "coordinator": coordinator.get("name"),
        "nodes": nodes,
        "resources": {item.attrib["id"]: resource(item, nodes) for item in root.iterfind("resources/*")},
        "failures": [*(failure(root, item) for item in root.iterfind("failures/failure")), *refusals(root)],
        "fencing": sorted(events, key=lambda event: event["at"] or "~")[-FENCE_EVENTS:],
        "fencing_enabled": root.find("summary/cluster_options[@stonith-enabled='false']") is None,
    }


def resource(item: ET.Element, nodes: dict[str, str]) -> Row:
    """Return the state of a primitive, a group or a clone.

    `nodes` of the result are those on which all of it runs, and `active` those on which any part may be running.
    """
    parts = list(item.iter("resource"))
    places = [(part, node.attrib["name"]) for part in parts for node in part.iterfind("node")]
    working = [
        (part.attrib["id"].partition(":")[0], node)
        for part, node in places
        if part.get("role") in ACTIVE_ROLES and part.get("failed") != "true" and nodes.get(node) != "unclean"
    ]
    names = {part.attrib["id"].partition(":")[0] for part in parts}
    complete = sorted({node for _, node in working if all((name, node) in working for name in names)})
    promoted = sorted({node for part, node in places if part.get("role") == "Promoted" and node in complete})
    if any(part.get("blocked") == "true" for part in parts):
        state = "blocked"
    elif any(part.get("managed") == "false" for part in parts):
        state = "unmanaged"
    elif promoted or (complete and item.get("multi_state") != "true"):
        state = "running"
    elif any(row.get("target_role", "").lower() == "stopped" for row in item.iter()):
        state = "disabled"
    else:
        state = "unpromoted" if complete else "stopped"
    is_device = bool(parts) and parts[0].get("resource_agent", "").startswith("stonith")
    return {
        "kind": "fence device" if is_device else item.tag,
        "state": state,
        "nodes": complete,
        "promoted": promoted,
        "active": sorted({node for _, node in places}),
        "members": sorted(names),
    }


def failure(root: ET.Element, item: ET.Element) -> Row:
    """Return a failed action. `barred` tells whether the node may not run the resource because of its failures."""
    action, node = item.attrib["task"], item.attrib["node"]
    name = item.attrib["op_key"].rpartition(f"_{action}_")[0]
    rows = (row for host in root.iterfind("node_history/node") if host.get("name") == node for row in host)
    history = next((row.attrib for row in rows if row.get("id") == name), {})
    count, limit = (
        int(history.get(key, "0").replace("INFINITY", "1000000")) for key in ("fail-count", "migration-threshold")
    )
    status = (
        item.get("exitstatus") if item.get("status", "").lower() in ("complete", "done") else item.get("status")
    )
    return {
        "resource": name,
        "node": node,
        "action": action,
        "reason": item.get("exitreason") or status or "",
        "at": item.get("last-rc-change", ""),
        "barred": 0 < limit <= count,
    }


def refusals(root: ET.Element) -> Iterator[Row]:
    """Yield the failed probes of resources that run nowhere. Pacemaker does not list them as failures."""
    running = {item.attrib["id"].partition(":")[0] for item in root.iterfind("resources//resource[node]")}
    for node in root.iterfind("node_history/node"):
        for history in (history for history in node if history.get("id") not in running):
            for item in history.findall("operation_history[@task='probe']")[-1:]:
                if item.get("rc") in REFUSING_CODES:
                    where = {"resource": history.get("id"), "node": node.get("name"), "action": "probe"}
                    yield {
                        **where,
                        "reason": item.get("rc_text"),
                        "at": item.get("last-rc-change", ""),
                        "barred": True,
                    }


def fence_event(item: ET.Element) -> Row:
    """Return an entry of the fencing history. `status` is "success", "failed" or "pending"."""
    return {
        "node": item.get("target"),
        "action": item.get("action"),
        "status": item.get("status"),
        "by": item.get("delegate"),
        "at": item.get("completed", ""),
        "reason": item.get("exit-reason", ""),
    }


def unfenced_nodes(state: Row) -> dict[str, str]:
    """Return the nodes that block recovery because fencing has failed, each with the reason."""
    latest = {event["node"]: event for event in state.get("fencing", ()) if event["status"] != "pending"}
    return {
        node: event["reason"] or "its fence device failed"
        for node, event in latest.items()
        if event["status"] == "failed" and state["nodes"].get(node) == "unclean"
    }


def failure_text(row: Row) -> str:
    """Return a failed action as text."""
    return f"{row['action']} of {row['resource']} failed on {row['node']}: {row['reason']}"
