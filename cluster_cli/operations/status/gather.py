"""Query all nodes, and build the status document."""

from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC, datetime
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.limits import DISK_FULL_PERCENT
from cluster_cli.contract.service import Service
from cluster_cli.contract.status import Answers, StatusProblem
from cluster_cli.nodes.collect import collect_all
from cluster_cli.nodes.lock.current_run import at_work
from cluster_cli.operations.status import answers
from cluster_cli.operations.status.questions import questions, questions_of
from cluster_cli.render.inventory import Inventory
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology

SCHEMA_VERSION = 1
ORDER = (
    "cut_sites",  # first, because a network cut between sites causes other problems
    *("virtual_ips", "load_balancers", "databases", "backups", "logs", "time", "alerts", "runs", "certificates"),
)
PARTS = sorted(
    (part for service in SERVICES for part in service.status),
    key=lambda each: ORDER.index(each.part) if each.part in ORDER else len(ORDER),
)
NODE_SECONDS = 15
CONNECT_SECONDS = 3
HOST_KEY = "Host key verification failed"  # OpenSSH's message
Found = Mapping[str, Mapping[str, Outcome]]


def gather(topology: Topology, inventory: Inventory) -> dict[str, Any]:
    """Return the status document (docs/reference/status.md). Unreachable nodes cause no error."""
    outcomes = ask((host, questions(topology, host)) for host in inventory.hosts)
    document = describe(topology, inventory, outcomes)
    if split := [part for part in PARTS if part.shows_split(document[part.part])]:
        hosts = [host for host in inventory.hosts if document["nodes"][host.name]["reachable"]]
        for name, row in ask((host, questions_of(split, topology, host)) for host in hosts).items():
            outcomes[name] |= {question: outcome for question, outcome in row.items() if outcome.rc == 0}
        document = describe(topology, inventory, outcomes)
    return document


def ask(queries: Iterable[tuple[Host, Mapping[str, str]]]) -> dict[str, dict[str, Outcome]]:
    """Run commands on nodes. Return the outcomes by node, then by command."""
    return collect_all(queries, timeout=NODE_SECONDS, connect_seconds=CONNECT_SECONDS)


def describe(topology: Topology, inventory: Inventory, outcomes: Found) -> dict[str, Any]:
    """Build the status document from the answers of the nodes."""
    node_answers = Answers(topology, inventory.hosts, outcomes, datetime.now(UTC))
    document: dict[str, Any] = {
        "schema_version": SCHEMA_VERSION,
        "cluster": topology.name,
        "at": node_answers.at.isoformat(timespec="seconds"),
        "at_work": at_work(answer.stdout for answer in node_answers.to("at_work").values()),
        "nodes": {
            host.name: {**node(host, outcomes[host.name]), "drained": topology.nodes[host.name].drained}
            for host in inventory.hosts
        },
        **{each.part: each.describe(node_answers) for each in PARTS},
    }
    found_problems = list(problems(topology, document))
    document["problems"] = [each.text for each in found_problems]
    document["next"] = [each.command for each in found_problems]
    document["healthy"] = not document["problems"]
    return document


def node(host: Host, outcomes: Mapping[str, Outcome]) -> dict[str, Any]:
    """Return the entry of a node."""
    reachable = outcomes["system"].rc == 0
    return {
        "address": host.address,
        "addresses": dict(host.addresses),
        "roles": list(host.groups),
        "reachable": reachable,
        "why": "" if reachable else outcomes["system"].stderr.strip().split("\n")[-1],
        "units": answers.units(outcomes["units"]),
        "failed_units": outcomes["failed"].stdout.split() if reachable else [],
        **answers.system(outcomes["system"]),
    }


def problems(topology: Topology, document: Mapping[str, Any]) -> Iterator[StatusProblem]:
    """Yield every problem: those of the nodes first, then those that the services declare."""
    for name, row in document["nodes"].items():
        if row["reachable"]:
            yield from node_problems(name, row)
        else:
            text = f"{name} does not answer ({row['why'] or 'no reason given'})"
            yield StatusProblem(text, command_for_unreachable(topology, name, row["why"]))
    for part in PARTS:
        for problem in part.problems(topology, document):
            yield StatusProblem(problem) if isinstance(problem, str) else problem
    yield from missing_members(topology, document, SERVICES)


def missing_members(
    topology: Topology, document: Mapping[str, Any], services: Iterable[Service]
) -> Iterator[StatusProblem]:
    """Yield a problem for each service with too few working nodes.

    Services with their own part in the status document are skipped, because they report their problems themselves.
    """
    for service in services:
        for group in service.members(topology) if not service.status else ():
            working = len(group.working(document))
            if working < group.needed:
                text = f"{group.title}: {working} of {len(group.nodes)} nodes work, but it needs {group.needed}"
                yield StatusProblem(text)


def command_for_unreachable(topology: Topology, name: str, why: str) -> str:
    """Return the command to suggest for an unreachable node.

    `cluster trust` accepts a changed host key, `cluster up` starts a lab node, and `cluster ssh` shows why a real
    machine does not answer.
    """
    if HOST_KEY in why:
        return f"cluster trust {name}"
    return "cluster up" if topology.is_lab else f"cluster ssh {name}"


def node_problems(name: str, row: Mapping[str, Any]) -> Iterator[StatusProblem]:
    """Yield the problems of a reachable node: units that do not run, and a full disk."""
    for unit, state in row["units"].items():
        if state != "active":
            yield StatusProblem(f"{name}: {unit} is {state}", f"cluster logs -n {name} -s {unit}")
    for unit in row["failed_units"]:
        if unit.removesuffix(".service") not in row["units"]:
            yield StatusProblem(f"{name}: unit {unit} failed", f"cluster logs -n {name} -s {unit}")
    if row.get("disk_percent", 0) >= DISK_FULL_PERCENT:
        yield StatusProblem(f"{name}: the disk is {row['disk_percent']} % full", f"cluster exec -n {name} 'df -h'")
