"""The state of coordination services, computed from the answers of their nodes without any I/O."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.counts import count
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.members import majority
from cluster_cli.contract.status import Answers, Status, StatusProblem
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.model import Topology

QUESTION = "python3 -IB /usr/local/lib/cluster/{engine} status"
VOTING = ("leader", "follower")


def described(answers: Answers) -> dict[str, Any]:
    """Return the state of each service."""
    return {
        name: state(service, answers.to(f"coordination_{service.engine}"))
        for name, service in answers.topology.coordination.items()
    }


def state(service: Coordination, outcomes: Mapping[str, Outcome]) -> dict[str, Any]:
    """Return the state of a service. `outcomes` has the answer of each node to QUESTION."""
    nodes = {node: read(outcomes.get(node)) for node in service.nodes}
    working = [node for node, row in nodes.items() if row["state"] in VOTING]
    tolerated = len(working) - majority(nodes)
    return {
        "engine": service.engine,
        "leader": next((node for node, row in nodes.items() if row["state"] == "leader"), None),
        "majority": tolerated >= 0,
        "full": any(row["full"] for row in nodes.values()),
        "may_fail": max(0, tolerated),
        "nodes": nodes,
    }


def read(outcome: Outcome | None) -> dict[str, Any]:
    """Return the answer of a node. If the node did not answer, `state` is None."""
    answer: dict[str, Any] = outcome.json({}) if outcome else {}
    return {"state": answer.get("state"), "megabytes": answer.get("megabytes"), "full": answer.get("full", False)}


def problems(_: Topology, document: Mapping[str, Any]) -> Iterator[StatusProblem]:
    """Yield each service that accepts no writes, and each reachable node that does not vote."""
    for name, row in document["coordination"].items():
        if row["full"]:
            text = f"{name} has used up its quota, so it accepts no writes: delete keys, or increase `quota`"
            yield StatusProblem(
                text, f"cluster exec -n {row['leader']} -- systemctl start cluster-etcd-defragment"
            )
        elif not row["majority"]:
            yield StatusProblem(f"coordination service {name} has no majority, so it accepts no writes")
        for node, member in row["nodes"].items():
            if document["nodes"][node]["reachable"] and member["state"] not in VOTING:
                text = f"is {member['state']}" if member["state"] else "does not answer"
                yield StatusProblem(
                    f"{node}: {row['engine']} {text}", f"cluster logs -n {node} -s {ENGINES[row['engine']].unit}"
                )


def rows(part: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield a row for each service on the screen of `cluster status`."""
    for name, row in part.items():
        more = (
            f"{count(row['may_fail'], 'more node')} can fail without stopping writes"
            if row["may_fail"]
            else "if one more node fails, writes stop"
        )
        nodes = ", ".join(f"{node} {member['state'] or 'DOWN'}" for node, member in row["nodes"].items())
        yield f"coordination {name}", more if row["majority"] and not row["full"] else "accepts no writes"
        yield "", nodes


def questions(_: Topology, host: Host) -> dict[str, str]:
    """Return the commands for nodes of services, by engine."""
    return {
        f"coordination_{engine}": QUESTION.format(engine=engine) for engine in ENGINES if engine in host.groups
    }


STATUS = Status("coordination", questions, described, problems, rows)
