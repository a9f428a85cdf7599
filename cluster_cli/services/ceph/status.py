"""Compute the state of Ceph from its nodes' replies. This module does no I/O."""

from collections.abc import Iterator
from typing import Any, TypedDict

from cluster_cli.base.counts import count, format_size
from cluster_cli.contract.client_settings import balancer_values
from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import UNKNOWN, unknown_nodes, unknown_problem
from cluster_cli.topology.ceph_nodes import daemons, servers
from cluster_cli.topology.fields import host_port
from cluster_cli.topology.model import Topology
from cluster_node.ceph.tools import COMMAND, disk_name, disk_unit


class OsdRow(TypedDict):
    """An OSD. `disk` is None if its node has not answered, or no longer lists it."""

    id: int
    node: str
    disk: str | None
    up: bool


class CephRow(TypedDict, total=False):
    """The part `ceph` of the status document; empty without that section. `health` is None without a quorum."""

    health: str | None
    checks: dict[str, str]
    monitors: dict[str, bool]
    leader: str | None
    manager: str | None
    metadata_server: str | None
    osds: list[OsdRow]
    placement_groups: dict[str, int]
    objects_to_copy: int
    used_bytes: int
    total_bytes: int
    s3: str | None
    gateways: dict[str, bool]
    unknown: list[str]


def queries(topology: Topology, host: Host) -> dict[str, str]:
    """Return the query of a server."""
    return {"ceph": f"{COMMAND} status"} if host.name in servers(topology) else {}


def describe(answers: QueryResults) -> CephRow:
    """Return the state of the cluster."""
    topology, outcomes = answers.topology, answers.for_query("ceph")
    if not (ceph := topology.ceph):
        return {}
    replies: dict[str, dict[str, Any]] = {node: outcomes[node].json({}) for node in servers(topology)}
    view: dict[str, Any] = next((reply["cluster"] for reply in replies.values() if "cluster" in reply), {})
    disks = {
        (node, replies[node].get("disks", {}).get(disk_name(disk))): disk
        for node in ceph.osds
        for disk in topology.nodes[node].osd_disks
    }
    host = balancer_values(topology, ceph.s3.through)["host"] if ceph.s3 else None
    return {
        "health": view.get("health"),
        "checks": view.get("checks", {}),
        "monitors": {node: node in view.get("quorum", ()) for node in ceph.monitors},
        "leader": next(iter(view.get("quorum", ())), None),
        "manager": view.get("manager"),
        "metadata_server": view.get("metadata_server"),
        "osds": [{**row, "disk": disks.get((row["node"], row["id"]))} for row in view.get("osds", ())],  # type: ignore[typeddict-item]
        "placement_groups": view.get("placement_groups", {}),
        "objects_to_copy": view.get("objects_to_copy", 0),
        "used_bytes": view.get("used_bytes", 0),
        "total_bytes": view.get("total_bytes", 0),
        "s3": f"https://{host_port(host, ceph.s3.port)}" if ceph.s3 else None,
        "gateways": {node: bool(replies[node].get("gateway")) for node in daemons(topology)["rgw"]},
        "unknown": unknown_nodes(outcomes, servers(topology)),
    }


def problems(topology: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield Ceph's own health checks, and the disks and gateways that are down."""
    if not (row := STATUS.of(document)):
        return
    answering = {node for node, state in document["nodes"].items() if state["reachable"]} - {*row["unknown"]}
    if not (monitor := next((node for node in row["monitors"] if node in answering), "")):
        yield unknown_problem("unknown whether Ceph works", list(row["monitors"]))
        return
    if not row["health"]:
        yield StatusProblem("Ceph's monitors have no quorum", f"cluster logs -n {monitor} -s cluster-ceph-mon")
        return
    detail = f"cluster ssh {monitor} -- sudo ceph health detail"
    is_drained = any(topology.nodes[node].drained for node in daemons(topology)["osd"])
    for code, text in row["checks"].items():
        yield from [] if is_drained and code == "OSD_FLAGS" else [StatusProblem(f"Ceph: {text}", detail)]
    if not row["manager"] and "MGR_DOWN" not in row["checks"]:
        yield StatusProblem("Ceph has no active manager, so its health is not known", detail)
    for osd in (osd for osd in row["osds"] if osd["disk"] and not osd["up"]):
        node, disk = osd["node"], str(osd["disk"])
        text = f"{node}: osd.{osd['id']} on {disk} is down; if the disk is lost, use `cluster disk replace`"
        yield StatusProblem(text, f"cluster logs -n {node} -s {disk_unit(disk)}")
    for node in (node for node, is_up in row["gateways"].items() if node in answering and not is_up):
        yield StatusProblem(
            f"{node}: the S3 gateway does not answer", f"cluster logs -n {node} -s cluster-ceph-rgw"
        )


def states(row: CephRow, nodes: dict[str, bool]) -> str:
    """Return each node with its state."""
    down = {node: UNKNOWN if node in row["unknown"] else "DOWN" for node in nodes}
    return ", ".join(f"{node} {'up' if is_up else down[node]}" for node, is_up in nodes.items())


def rows(row: CephRow) -> Iterator[tuple[str, str]]:
    """Yield the rows for the table of `cluster status`."""
    if not row:
        return
    if not row["health"]:
        yield "ceph", UNKNOWN if {*row["monitors"]} <= {*row["unknown"]} else "NO QUORUM"
        return
    usage = f"{format_size(row['used_bytes'])} of {format_size(row['total_bytes'])} used"
    left = f"; {count(row['objects_to_copy'], 'object')} to copy" if row["objects_to_copy"] else ""
    yield "ceph", f"{row['health']}; {usage}{left}"
    active = {"manager": row["manager"], "metadata": row["metadata_server"]}
    yield "  monitors", states(row, row["monitors"]) + "".join(f"; {k} on {it}" for k, it in active.items() if it)
    down = [f"osd.{osd['id']} on {osd['node']} DOWN" for osd in row["osds"] if not osd["up"]]
    yield "  disks", ", ".join((f"{len(row['osds']) - len(down)} of {len(row['osds'])} up", *down))
    if row["s3"]:
        yield "  S3", f"{row['s3']}: {states(row, row['gateways'])}"


STATUS: Status[CephRow] = Status("ceph", queries, describe, problems, rows)
