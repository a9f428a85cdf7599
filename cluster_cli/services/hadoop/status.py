"""Compute the state of Hadoop from its nodes' replies. This module does no I/O."""

from collections.abc import Iterator
from typing import Any, TypedDict

from cluster_cli.base.counts import count
from cluster_cli.contract.document import Document
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import state_text, unknown_nodes, unknown_problem
from cluster_cli.services.hadoop.network import NAME, TITLES, unit
from cluster_cli.topology.model import Topology

QUERY = "python3 -IB /usr/local/lib/cluster/hadoop status"
ASKED = ("namenode", "journalnode", "resourcemanager")  # these report themselves
MANAGERS = {"datanode": "namenode", "nodemanager": "resourcemanager"}  # the active one reports these
WELL = ("active", "standby", "up", "decommissioned", "drained")
GIB = 2**30


class FileSystem(TypedDict):
    """HDFS as the active NameNode sees it."""

    safe_mode: bool
    used_bytes: int
    free_bytes: int
    missing_blocks: int
    blocks_lacking_copies: int


class HadoopRow(TypedDict, total=False):
    """The part `hadoop` of the status document; empty without that section.

    `servers` has the state on each node by the kind of server; a server that is down has none.
    """

    version: str
    servers: dict[str, dict[str, str | None]]
    hdfs: FileSystem | None
    unknown: list[str]


def describe(answers: QueryResults) -> HadoopRow:
    """Return the state of all servers."""
    if not (hadoop := answers.topology.hadoop):
        return {}
    outcomes, places = answers.for_query(NAME), hadoop.servers
    asked = dict.fromkeys(node for server in ASKED for node in places[server])
    replies: dict[str, dict[str, Any]] = {node: outcomes[node].json({}) for node in asked}
    servers = {server: {node: replies[node].get(server) for node in places[server]} for server in ASKED}
    views = {
        manager: next((replies[node] for node, state in servers[manager].items() if state == "active"), {})
        for manager in MANAGERS.values()
    }
    for server, manager in MANAGERS.items():
        servers[server] = {node: views[manager].get(f"{server}s", {}).get(node) for node in places[server]}
    # A NameNode notices only after a while that a DataNode has stopped, and never if that one is decommissioned.
    own: dict[str, dict[str, Any]] = {node: outcomes[node].json({}) for node in places["datanode"]}
    servers["datanode"] |= {node: None for node, reply in own.items() if not reply.get("datanode", "up")}
    servers["nodemanager"] |= {it: "drained" for it in places["nodemanager"] if answers.topology.nodes[it].drained}
    return {
        "version": hadoop.version,
        "servers": {server: servers[server] for server in TITLES if servers.get(server)},
        "hdfs": views["namenode"].get("hdfs"),
        "unknown": unknown_nodes(outcomes, asked),
    }


def active_nodes(row: HadoopRow, server: str) -> list[str]:
    """Return the nodes on which a NameNode or ResourceManager considers itself active."""
    return [node for node, state in row.get("servers", {}).get(server, {}).items() if state == "active"]


def server_problems(row: HadoopRow, document: Document) -> Iterator[StatusProblem]:
    """Yield the servers that do not work, and the pairs that lack a single active server."""
    for server, states in row["servers"].items():
        title, active = TITLES[server], active_nodes(row, MANAGERS.get(server, server))
        if server in MANAGERS.values() and len(active) != 1:
            text = f"Hadoop has {'more than one' if active else 'no'} active {title}"
            silent = [node for node in states if node in row["unknown"] and not active]
            known = StatusProblem(text, f"cluster logs -s {unit(server)}")
            yield unknown_problem(f"unknown whether {text}", silent) if silent else known
        for node, state in states.items() if active or server not in MANAGERS else ():
            if state not in WELL and document["nodes"][node]["reachable"] and node not in row["unknown"]:
                logs = f"cluster logs -n {node} -s {unit(server)}"
                yield StatusProblem(f"{node}: the {title} is {state or 'down'}", logs)


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield what keeps Hadoop from working, or from surviving a failure."""
    if not (row := STATUS.of(document)):
        return
    yield from server_problems(row, document)
    if hdfs := row["hdfs"]:
        on_node = f"cluster ssh {active_nodes(row, 'namenode')[0]} -- sudo hdfs"
        if hdfs["safe_mode"]:
            yield StatusProblem("HDFS is in safe mode, and accepts no writes", f"{on_node} dfsadmin -report")
        if hdfs["missing_blocks"]:
            yield StatusProblem(
                f"HDFS has no copy of {count(hdfs['missing_blocks'], 'block')}", f"{on_node} fsck /"
            )


def rows(row: HadoopRow) -> Iterator[tuple[str, str]]:
    """Yield the rows for the table of `cluster status`."""
    if not row:
        return
    if hdfs := row["hdfs"]:
        space = f"{hdfs['used_bytes'] / GIB:.1f} GiB used, {hdfs['free_bytes'] / GIB:.1f} GiB free"
        yield NAME, f"{space}, {count(hdfs['blocks_lacking_copies'], 'block')} with too few copies"
    else:
        yield NAME, "no NameNode is known to be active"
    for server, states in row["servers"].items():
        unknown = (
            list(states) if server in MANAGERS and not active_nodes(row, MANAGERS[server]) else row["unknown"]
        )
        texts = (f"{node} {state_text(state, node, unknown)}" for node, state in states.items())
        yield "", f"{TITLES[server]}s: {', '.join(texts)}"


STATUS: Status[HadoopRow] = Status(
    NAME,
    lambda _, host: {NAME: QUERY} if NAME in host.groups else {},
    describe,
    problems,
    rows,
    shows_split_brain=lambda row: any(len(active_nodes(row, server)) > 1 for server in MANAGERS.values()),
)
