"""Query all nodes, and build the status document."""

from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC, datetime
from typing import cast

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.document import Document, NodeRow
from cluster_cli.contract.host import Host
from cluster_cli.contract.limits import DISK_FULL_PERCENT
from cluster_cli.contract.service import Service
from cluster_cli.contract.status import QueryResults, StatusProblem
from cluster_cli.contract.unknown import TIMEOUT_CODE, UNKNOWN, unknown_problem
from cluster_cli.nodes.collect import collect_all
from cluster_cli.nodes.lock.current_run import active_run
from cluster_cli.operations.status import answers
from cluster_cli.operations.status.questions import node_queries, part_queries
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stores import unsaved_rows
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology

SCHEMA_VERSION = 1
PART_ORDER = (
    "cut_sites",  # first, because a network cut between sites causes other problems
    *("virtual_ips", "load_balancers", "databases", "backups", "logs", "time", "alerts", "runs", "certificates"),
)
STATUS_PARTS = sorted(
    (part for service in SERVICES for part in service.status),
    key=lambda status: PART_ORDER.index(status.part) if status.part in PART_ORDER else len(PART_ORDER),
)
NODE_TIMEOUT_SECONDS = 15
CONNECT_SECONDS = 3
HOST_KEY_ERROR = "Host key verification failed"  # OpenSSH's message
OutcomesByNode = Mapping[str, Mapping[str, Outcome]]


def gather(topology: Topology, inventory: Inventory) -> Document:
    """Return the status document (docs/reference/status.md). An unreachable node does not raise an error."""
    outcomes = run_queries((host, node_queries(topology, host)) for host in inventory.hosts)
    document = build_document(topology, inventory, outcomes)
    if split_parts := [part for part in STATUS_PARTS if part.shows_split_brain(part.of(document))]:
        hosts = [host for host in inventory.hosts if document["nodes"][host.name]["reachable"]]
        for name, row in run_queries((host, part_queries(split_parts, topology, host)) for host in hosts).items():
            outcomes[name] |= {query: outcome for query, outcome in row.items() if outcome.rc == 0}
        document = build_document(topology, inventory, outcomes)
    return document


def run_queries(queries: Iterable[tuple[Host, Mapping[str, str]]]) -> dict[str, dict[str, Outcome]]:
    """Run commands on nodes. Return the outcomes by node name, then by query name."""
    return collect_all(queries, timeout=NODE_TIMEOUT_SECONDS, connect_seconds=CONNECT_SECONDS)


def build_document(topology: Topology, inventory: Inventory, outcomes: OutcomesByNode) -> Document:
    """Build the status document from the results of the queries."""
    node_answers = QueryResults(topology, inventory.hosts, outcomes, datetime.now(UTC))
    entries = {
        "schema_version": SCHEMA_VERSION,
        "cluster": topology.name,
        "at": node_answers.queried_at.isoformat(timespec="seconds"),
        "at_work": active_run(outcome.stdout for outcome in node_answers.for_query("at_work").values()),
        "nodes": {
            host.name: node_entry(host, outcomes[host.name], drained=topology.nodes[host.name].drained)
            for host in inventory.hosts
        },
        **{item.part: item.describe(node_answers) for item in STATUS_PARTS},
        "no_backup": unsaved_rows(topology),
    }
    document = cast("Document", entries)
    all_problems = list(find_problems(topology, document))
    document["problems"] = [item.text for item in all_problems]
    document["next"] = [item.command for item in all_problems]
    document["healthy"] = not document["problems"]
    return document


def node_entry(host: Host, outcomes: Mapping[str, Outcome], *, drained: bool) -> NodeRow:
    """Return a node's entry in the status document."""
    reachable = outcomes["system"].rc == 0
    unanswered = [query for query, outcome in outcomes.items() if reachable and outcome.rc == TIMEOUT_CODE]
    return {
        "address": host.address,
        "addresses": dict(host.addresses),
        "roles": list(host.groups),
        "reachable": reachable,
        "why": "" if reachable else outcomes["system"].stderr.strip().split("\n")[-1],
        "units": dict.fromkeys(host.units, UNKNOWN)
        if "units" in unanswered
        else answers.parse_units(outcomes["units"]),
        "pending_units": answers.parse_pending_units(outcomes["units"]),
        "unanswered": unanswered,
        "failed_units": outcomes["failed"].stdout.split() if reachable else [],
        **answers.parse_system(outcomes["system"]),
        "drained": drained,
    }


def find_problems(topology: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield every problem: those of the nodes first, then those that the services declare."""
    for name, row in document["nodes"].items():
        if row["reachable"]:
            yield from node_problems(name, row)
        else:
            text = f"{name} does not answer ({row['why'] or 'no reason given'})"
            yield StatusProblem(text, command_for_unreachable(topology, name, row["why"]))
    for part in STATUS_PARTS:
        for problem in part.problems(topology, document):
            yield StatusProblem(problem) if isinstance(problem, str) else problem
    yield from member_problems(topology, as_applied(document), SERVICES)


def as_applied(document: Document) -> Document:
    """Return the document without the units that no run has set up yet."""
    nodes: dict[str, NodeRow] = {
        name: {**row, "units": applied_units(row)} for name, row in document["nodes"].items()
    }
    return {**document, "nodes": nodes}


def applied_units(row: NodeRow) -> dict[str, str]:
    """Return the state of each unit that a run has set up on a node."""
    return {unit: state for unit, state in row["units"].items() if unit not in row.get("pending_units", ())}


def pending_note(document: Document) -> str:
    """Return a sentence about the units that the next `cluster up` sets up; empty if there are none."""
    pending = {name: row["pending_units"] for name, row in document["nodes"].items() if row.get("pending_units")}
    units = dict.fromkeys(unit for names in pending.values() for unit in names)
    return f"`cluster up` is due: it will set up {', '.join(units)} on {', '.join(pending)}" if pending else ""


def member_problems(
    topology: Topology, document: Document, services: Iterable[Service]
) -> Iterator[StatusProblem]:
    """Yield a problem for each service with too few healthy nodes.

    A service that has its own section in the status document is skipped, because that section reports the
    service's problems.
    """
    for service in services:
        for group in service.members(topology) if not service.status else ():
            healthy = len(group.healthy_nodes(document))
            silent = [
                node for node in group.nodes if node in document["nodes"] and is_silent(document["nodes"][node])
            ]
            if healthy < group.needed <= healthy + len(silent):
                yield unknown_problem(f"{group.title}: unknown whether enough nodes are healthy", silent)
            elif healthy < group.needed:
                text = f"{group.title}: {healthy} of {len(group.nodes)} nodes are healthy; it needs {group.needed}"
                yield StatusProblem(text)


def is_silent(row: NodeRow) -> bool:
    """Return whether the state of a node's units is unknown."""
    return not row["reachable"] or "units" in row.get("unanswered", ())


def command_for_unreachable(topology: Topology, name: str, reason: str) -> str:
    """Return the command to suggest for an unreachable node.

    `cluster trust` accepts a changed host key, `cluster up` starts a lab node, and `cluster ssh` shows why a real
    machine is unreachable.
    """
    if HOST_KEY_ERROR in reason:
        return f"cluster trust {name}"
    return "cluster up" if topology.traits.creates_nodes else f"cluster ssh {name}"


def node_problems(name: str, row: NodeRow) -> Iterator[StatusProblem]:
    """Yield the problems of a reachable node: late answers, units that are not active, and a full disk."""
    if queries := row["unanswered"]:
        text = (
            f"{name}: the state of these is unknown, because the node did not answer in time: {', '.join(queries)}"
        )
        yield StatusProblem(text, f"cluster logs -n {name}")
    for unit, state in applied_units(row).items():
        if state != "active" and "units" not in queries:
            yield StatusProblem(f"{name}: {unit} is {state}", f"cluster logs -n {name} -s {unit}")
    for unit in row["failed_units"]:
        if unit.removesuffix(".service") not in row["units"]:
            yield StatusProblem(f"{name}: unit {unit} failed", f"cluster logs -n {name} -s {unit}")
    if row.get("disk_percent", 0) >= DISK_FULL_PERCENT:
        yield StatusProblem(f"{name}: the disk is {row['disk_percent']} % full", f"cluster exec -n {name} 'df -h'")
