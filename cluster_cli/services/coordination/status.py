"""Compute the state of coordination services from their nodes' replies. This module does no I/O."""

from collections.abc import Iterator, Mapping
from typing import Any, TypedDict

from cluster_cli.base.counts import count
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.members import majority
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import state_text, unknown_nodes, unknown_problem
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.model import Topology

QUERY = "python3 -IB /usr/local/lib/cluster/{engine} status"
VOTING_STATES = ("leader", "follower")


class MemberRow(TypedDict):
    """The reply of a node. If the node did not reply, `state` is None."""

    state: str | None
    megabytes: float | None
    full: bool


class ServiceRow(TypedDict):
    """A coordination service's entry in the status document."""

    engine: str
    leader: str | None
    majority: bool
    full: bool
    may_fail: int
    nodes: dict[str, MemberRow]
    unknown: list[str]


def describe_services(answers: QueryResults) -> dict[str, ServiceRow]:
    """Return the state of each service."""
    return {
        name: describe_service(service, answers.for_query(f"coordination_{service.engine}"))
        for name, service in answers.topology.coordination.items()
    }


def describe_service(service: Coordination, outcomes: Mapping[str, Outcome]) -> ServiceRow:
    """Return the state of a service. `outcomes` has the outcome of QUERY on each node."""
    nodes = {node: parse_reply(outcomes.get(node)) for node in service.nodes}
    voting = [node for node, row in nodes.items() if row["state"] in VOTING_STATES]
    tolerated = len(voting) - majority(nodes)
    return {
        "engine": service.engine,
        "leader": next((node for node, row in nodes.items() if row["state"] == "leader"), None),
        "majority": tolerated >= 0,
        "full": any(row["full"] for row in nodes.values()),
        "may_fail": max(0, tolerated),
        "nodes": nodes,
        "unknown": unknown_nodes(outcomes, service.nodes),
    }


def is_undetermined(row: ServiceRow) -> bool:
    """Return whether a service's majority depends on nodes that could not be asked."""
    voting = sum(member["state"] in VOTING_STATES for member in row["nodes"].values())
    return not row["majority"] and voting + len(row["unknown"]) >= majority(row["nodes"])


def parse_reply(outcome: Outcome | None) -> MemberRow:
    """Return the parsed reply of a node."""
    reply: dict[str, Any] = outcome.json({}) if outcome else {}
    return {"state": reply.get("state"), "megabytes": reply.get("megabytes"), "full": reply.get("full", False)}


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield a problem for each service that refuses writes, and for each reachable node that does not vote."""
    for name, row in STATUS.of(document).items():
        if row["full"]:
            text = f"`{name}` has used up its quota, so it accepts no writes; delete keys, or increase `quota`"
            node = row["leader"] or next(iter(row["nodes"]))
            yield StatusProblem(text, f"cluster exec -n {node} -- systemctl start cluster-etcd-defragment")
        elif is_undetermined(row):
            yield unknown_problem(
                f"coordination service {name}: unknown whether it has a majority", row["unknown"]
            )
        elif not row["majority"]:
            yield StatusProblem(f"coordination service {name} has no majority, so it accepts no writes")
        for node, member in row["nodes"].items():
            was_asked = document["nodes"][node]["reachable"] and node not in row["unknown"]
            if was_asked and member["state"] not in VOTING_STATES:
                text = f"is {member['state']}" if member["state"] else "does not answer"
                yield StatusProblem(
                    f"{node}: {row['engine']} {text}", f"cluster logs -n {node} -s {ENGINES[row['engine']].unit}"
                )


def rows(part: Mapping[str, ServiceRow]) -> Iterator[tuple[str, str]]:
    """Yield each service's rows for the table of `cluster status`."""
    for name, row in part.items():
        states = {node: state_text(member["state"], node, row["unknown"]) for node, member in row["nodes"].items()}
        yield f"coordination {name}", tolerance_text(row)
        yield "", ", ".join(f"{node} {state}" for node, state in states.items())


def tolerance_text(row: ServiceRow) -> str:
    """Return whether a service accepts writes, and how many more failures it survives."""
    if row["full"] or not row["majority"]:
        return (
            "unknown whether it accepts writes"
            if is_undetermined(row) and not row["full"]
            else "accepts no writes"
        )
    if row["may_fail"]:
        return f"{count(row['may_fail'], 'more node')} can fail without stopping writes"
    return "if one more node fails, writes " + ("may stop" if row["unknown"] else "will stop")


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return one status query for each coordination engine that the node runs."""
    return {f"coordination_{engine}": QUERY.format(engine=engine) for engine in ENGINES if engine in host.groups}


STATUS: Status[dict[str, ServiceRow]] = Status("coordination", queries, describe_services, problems, rows)
