"""Compute the state of Pacemaker and of its groups from the members' replies. This module does no I/O."""

from collections.abc import Iterator, Mapping
from typing import Any, TypedDict

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import UNKNOWN, unknown_nodes, unknown_problem
from cluster_cli.services.pacemaker.configuration import configuration
from cluster_cli.services.pacemaker.corosync import LINK_NUMBERS
from cluster_cli.services.pacemaker.parts import clone_id
from cluster_cli.topology.model import Topology
from cluster_node.pacemaker.state import MEMBER_STATES, failure_text, unfenced_nodes

PROGRAM = "python3 -IB /usr/local/lib/cluster/pacemaker"
QUERY = f"{PROGRAM} status"
SHOWN_EVENTS = 3


class PacemakerRow(TypedDict, total=False):
    """The cluster, as the members with quorum see it. `cluster_node.pacemaker.state` describes the inner rows."""

    quorum: bool
    quorum_device: bool | None
    fencing_enabled: bool
    nodes: dict[str, str]
    resources: dict[str, dict[str, Any]]
    added_by_hand: list[str]
    failures: list[dict[str, Any]]
    fencing: list[dict[str, Any]]
    unfenced: dict[str, str]
    broken_links: list[dict[str, str]]
    unknown: list[str]


class GroupRow(TypedDict):
    """A group that runs on one node. `holders` are the nodes that say of themselves that they run a part of it."""

    primary: str | None
    state: str
    holders: list[str]
    unknown: list[str]


def describe_cluster(topology: Topology, outcomes: Mapping[str, Outcome]) -> PacemakerRow:
    """Return the state of the cluster. `outcomes` has the outcome of QUERY on each member."""
    if not (pacemaker := topology.pacemaker):
        return {}
    replies: dict[str, Any] = {node: outcomes[node].json({}) for node in pacemaker.nodes}
    # The coordinator of the side with quorum has the newest state.
    ranked = sorted(
        replies, key=lambda node: (not replies[node].get("quorum"), replies[node].get("coordinator") != node)
    )
    view = replies[ranked[0]] if replies[ranked[0]].get("quorum") else {}
    unknown, networks = (
        unknown_nodes(outcomes, pacemaker.nodes),
        {str(n): name for name, n in LINK_NUMBERS.items()},
    )
    states = {
        node: view["nodes"].get(node, "offline")
        if view
        else UNKNOWN
        if node in unknown
        else "without quorum"
        if "nodes" in replies[node]
        else "offline"
        for node in pacemaker.nodes
    }
    owned = {name for item in configuration(topology).resources for name in (item.id, clone_id(item.id))}
    devices = [reply["quorum_device"] for reply in replies.values() if reply.get("quorum_device") is not None]
    return {
        "quorum": bool(view),
        "quorum_device": all(devices) if devices else None,
        "fencing_enabled": view.get("fencing_enabled", True),
        "nodes": states,
        "resources": view.get("resources", {}),
        "added_by_hand": [name for name in view.get("resources", ()) if name not in owned],
        "failures": view.get("failures", []),
        "fencing": view.get("fencing", []),
        "unfenced": unfenced_nodes(view),
        "broken_links": [
            {"node": node, "peer": peer, "network": networks.get(link, link)}
            for node, reply in replies.items()
            for peer, links in reply.get("links", {}).items()
            for link, works in links.items()
            if not works and any(links.values())
        ],
        "unknown": unknown,
    }


def describe_groups(topology: Topology, outcomes: Mapping[str, Outcome]) -> dict[str, GroupRow]:
    """Return the state of each group that runs on one node."""
    cluster, rows = describe_cluster(topology, outcomes), dict[str, GroupRow]()
    for name in topology.pacemaker.moving_groups if topology.pacemaker else ():
        replies: dict[str, Any] = {node: outcomes[node].json({}) for node in cluster["nodes"]}
        views = {node: reply.get("resources", {}).get(name, {}) for node, reply in replies.items()}
        row = cluster["resources"].get(name, {})
        rows[name] = {
            "primary": row["nodes"][0] if len(row.get("nodes", ())) == 1 else None,
            "state": row.get("state", UNKNOWN if cluster["unknown"] and not cluster["quorum"] else "stopped"),
            "holders": [node for node, view in views.items() if node in view.get("active", ())],
            "unknown": [] if cluster["quorum"] else cluster["unknown"],
        }
    return rows


def problems(topology: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield the problems of the cluster, the most urgent first. A failure that Pacemaker has repaired is none."""
    if not (row := STATUS.of(document)):
        return
    if not row["quorum"]:
        if 2 * len(row["unknown"]) >= len(row["nodes"]):
            yield unknown_problem("Pacemaker: unknown whether it has a quorum", row["unknown"])
        else:
            yield StatusProblem("Pacemaker has no quorum, so it runs no resources", "cluster up")
        return
    member = max(row["nodes"], key=lambda node: row["nodes"][node] in MEMBER_STATES)
    for node, reason in row["unfenced"].items():
        yield StatusProblem(
            f"{node} could not be fenced ({reason}), so Pacemaker starts none of its resources elsewhere",
            f"repair its fence device; or switch {node} off, and only then: "
            f"cluster exec -n {member} -- stonith_admin --confirm {node}",
        )
    if not row["fencing_enabled"]:
        yield StatusProblem("fencing was turned off by hand, so a resource can run on two nodes", "cluster up")
    yield from resource_problems(topology, row, member)
    yield from node_problems(topology, row, member)
    for link in row["broken_links"]:
        text = f"{link['node']} does not reach {link['peer']} over the network `{link['network']}`"
        yield StatusProblem(text, f"cluster exec -n {link['node']} -- corosync-cfgtool -n")
    if row["quorum_device"] is False:
        text = "a member does not reach the quorum device, so the next failure can stop all resources"
        yield StatusProblem(text, f"cluster logs -n {member} -s corosync-qdevice")


def resource_problems(topology: Topology, row: PacemakerRow, member: str) -> Iterator[StatusProblem]:
    """Yield the resources that do not run as they should."""
    part = configuration(topology)
    meant_to_stop = {
        item.id if item.clone is None else clone_id(item.id)
        for item in part.resources
        if "target-role" in {*item.meta, *(item.clone or ())}
    }
    if missing := [item.id for item in part.resources if not {item.id, clone_id(item.id)} & {*row["resources"]}]:
        yield StatusProblem(f"Pacemaker does not have {', '.join(missing)} yet", "cluster up")
    for name, resource in row["resources"].items():
        state = resource["state"]
        is_intended = state == "disabled" and name in {*meant_to_stop, *row["added_by_hand"]}
        if state == "unmanaged":
            text = f"resource {name} is in maintenance, so Pacemaker would not recover it"
            yield StatusProblem(text, f"cluster exec -n {member} -- crm_mon -1")
        elif state != "running" and resource["kind"] != "fence device" and not is_intended:
            command = "cluster up" if state == "disabled" else f"cluster exec -n {member} -- crm_resource --why"
            yield StatusProblem(f"resource {name} is {state}", command)
    for failure in (failure for failure in row["failures"] if failure["barred"]):
        text = f"{failure_text(failure)}; the node may not run it for now"
        yield StatusProblem(text, f"cluster logs -n {failure['node']} -s pacemaker; after the repair: cluster up")


def node_problems(topology: Topology, row: PacemakerRow, member: str) -> Iterator[StatusProblem]:
    """Yield the members that cannot take resources, unless they are drained."""
    for node, state in row["nodes"].items():
        if state == "standby" and not topology.nodes[node].drained:
            text = f"{node} is on standby, although it is not drained"
            yield StatusProblem(text, f"cluster up, or: cluster exec -n {member} -- crm_standby -N {node} -D")
        elif state == "unclean" and node not in row["unfenced"]:
            yield StatusProblem(f"{node} is being fenced", "cluster status")
        elif state not in ("online", "standby", "unclean"):
            yield StatusProblem(
                f"{node}: its state in Pacemaker is {state}", f"cluster logs -n {node} -s pacemaker"
            )


def rows(row: PacemakerRow) -> Iterator[tuple[str, str]]:
    """Yield the rows for the table of `cluster status`."""
    if not row:
        return
    device = {True: ["quorum device connected"], False: ["quorum device LOST"], None: []}[row["quorum_device"]]
    yield "pacemaker", ", ".join([*(f"{node} {state}" for node, state in row["nodes"].items()), *device])
    for name, resource in row["resources"].items():
        if resource["kind"] != "fence device":
            nodes = [f"{node} (promoted)" if node in resource["promoted"] else node for node in resource["nodes"]]
            text = resource["state"] + (f" on {', '.join(nodes)}" if nodes else "")
            yield f"{resource['kind']} {name}", text + (" (added by hand)" if name in row["added_by_hand"] else "")
    for index, failure in enumerate(row["failures"]):
        yield "" if index else "failures", f"{failure_text(failure)} ({failure['at']})"
    for index, event in enumerate(reversed(row["fencing"][-SHOWN_EVENTS:])):
        result = {"success": f"done by {event['by']}", "pending": "pending"}.get(event["status"], "FAILED")
        details = ", ".join(filter(None, (result, event["reason"], event["at"][:19])))
        yield "" if index else "fencing", f"{event['action']} of {event['node']}: {details}"


def group_problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield each group that several nodes run."""
    for name, row in GROUPS.of(document).items():
        if len(row["holders"]) > 1:
            yield StatusProblem(
                f"group {name} runs on several nodes: {', '.join(row['holders'])}", "cluster status"
            )


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the query of a member."""
    return {"pacemaker": QUERY} if "pacemaker" in host.groups else {}


def cluster_part(answers: QueryResults) -> PacemakerRow:
    """Return the part `pacemaker` of the status document."""
    return describe_cluster(answers.topology, answers.for_query("pacemaker"))


def groups_part(answers: QueryResults) -> dict[str, GroupRow]:
    """Return the part `resource_groups` of the status document."""
    return describe_groups(answers.topology, answers.for_query("pacemaker"))


STATUS: Status[PacemakerRow] = Status("pacemaker", queries, cluster_part, problems, rows)
GROUPS: Status[dict[str, GroupRow]] = Status(
    "resource_groups",
    queries,
    groups_part,
    group_problems,
    shows_split_brain=lambda part: any(len(row["holders"]) > 1 for row in part.values()),
)
