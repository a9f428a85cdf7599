"""Compute the state of the cluster's own Zabbix from its servers' replies. This module does no I/O."""

from collections.abc import Iterator
from typing import Any, TypedDict

from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import UNKNOWN, unknown_nodes, unknown_problem
from cluster_cli.topology.fields import url_host
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import client_names
from cluster_node.zabbix.api import COMMAND

WORKING = ("active", "standby")


class ZabbixRow(TypedDict, total=False):
    """The part `zabbix` of the status document; empty without `zabbix.server`."""

    url: str
    active: str | None
    servers: dict[str, str | None]
    front_ends: dict[str, bool]
    unknown: list[str]


def front_end_url(topology: Topology) -> str:
    """Return where browsers find the cluster's own Zabbix."""
    server = topology.zabbix.server if topology.zabbix else None
    assert server
    _, addresses = client_names(topology, topology.load_balancers[server.through])
    return f"https://{url_host(addresses[0])}:{server.port}/"


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the query of a server's node."""
    return {"zabbix": f"{COMMAND} servers"} if "zabbix_server" in host.groups else {}


def describe(answers: QueryResults) -> ZabbixRow:
    """Return the state of the servers, as any front end that works reads it from the database."""
    topology = answers.topology
    if not topology.zabbix or not (server := topology.zabbix.server):
        return {}
    outcomes = answers.for_query("zabbix")
    replies: dict[str, dict[str, Any]] = {node: outcomes[node].json({}) for node in server.nodes}
    view: dict[str, str] = next((reply["servers"] for reply in replies.values() if reply), {})
    return {
        "url": front_end_url(topology),
        "active": next((node for node in server.nodes if view.get(node) == "active"), None),
        "servers": {node: view.get(node) for node in server.nodes},
        "front_ends": {node: bool(reply) for node, reply in replies.items()},
        "unknown": unknown_nodes(outcomes, server.nodes),
    }


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield what keeps Zabbix from collecting values, from showing them, or from failing over."""
    if not (row := STATUS.of(document)):
        return
    answering = [node for node in row["servers"] if node not in row["unknown"]]
    for node in (node for node in answering if not row["front_ends"][node]):
        yield StatusProblem(f"{node}: Zabbix's front end fails", f"cluster ssh {node} -- sudo {COMMAND} servers")
    if not any(row["front_ends"].values()):
        if row["unknown"]:
            yield unknown_problem("unknown whether Zabbix collects values", row["unknown"])
        return
    if not row["active"]:
        yield StatusProblem("no server of Zabbix is active", f"cluster logs -n {answering[0]} -s zabbix-server")
    for node in (node for node in answering if row["servers"][node] not in WORKING):
        text = f"{node}: Zabbix's server is {row['servers'][node] or 'not registered'}"
        yield StatusProblem(text, f"cluster logs -n {node} -s zabbix-server")


def rows(row: ZabbixRow) -> Iterator[tuple[str, str]]:
    """Yield the row for the table of `cluster status`."""
    if row:
        servers = ", ".join(f"{node} {state or UNKNOWN}" for node, state in row["servers"].items())
        yield "zabbix", f"{servers}; {row['url']}"


STATUS: Status[ZabbixRow] = Status("zabbix", queries, describe, problems, rows)
