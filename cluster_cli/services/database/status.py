"""Build the database part of `cluster status`, for all modes."""

from collections.abc import Iterator, Mapping
from typing import Protocol

from cluster_cli.base.haproxy import stick_table_server
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.document import node_reachability
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import balancer_evidence, servers_seen_up, unknown_nodes, unknown_problem
from cluster_cli.services.database import galera_status as galera
from cluster_cli.services.database import group_replication_status as group_replication
from cluster_cli.services.database import replication_status as replication
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database import standby_status as standby
from cluster_cli.services.database.frontends import WRITE
from cluster_cli.services.database.status_rows import DatabaseRow, ModeRow, ServerRow, has_quorum
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import balancers_of, first_site, pair_of, writer_candidates
from cluster_node.base.majority import majority_of

FENCE_FILES = {"mariadb": "/etc/mysql/mariadb.conf.d/99-fenced.cnf", "mysql": "/etc/mysql/conf.d/99-fenced.cnf"}

# Role doorbell (the health check service) writes this file when it stops a server because the disk is full.
DISK_FULL_FILE = "/run/cluster-room/ended"
REFUSAL = "Too many connections"


class Mode(Protocol):
    """The interface that the status module of each database mode implements."""

    STATE_COMMAND: str  # the shell command that prints the state of a node's server

    def member(self, outcome: Outcome | None) -> ServerRow:
        """Return the state that a node reports. Its key `state` is None if the server does not answer."""

    def describe(self, database: Database, nodes: Mapping[str, ServerRow], chosen: str | None) -> ModeRow:
        """Return the state of the whole database. `chosen` is the node to which load balancers send writes."""

    def counts_unknown_nodes(self, row: DatabaseRow) -> bool:
        """Return whether the nodes that answer are still connected to a node that could not be asked."""

    def problems(self, database: Database, row: DatabaseRow) -> Iterator[tuple[str, str]]:
        """Yield problems as (node, message). The node is empty if the problem affects the whole database."""

    def next_command(self, name: str, row: DatabaseRow, node: str) -> str:
        """Return the command that fixes a problem on `node`, or in the whole database if `node` is empty."""


MODES: Mapping[str, Mode] = {
    "galera": galera,
    "group_replication": group_replication,
    "replication": replication,
}


def state_command(database: Database) -> str:
    """Return the shell command that reads the state of a node."""
    fence_check = f"test -e {FENCE_FILES[database.engine]} && echo fenced"
    disk_full_check = f"test -e {DISK_FULL_FILE} && echo no_room"
    return f"{MODES[database.mode].STATE_COMMAND}; {notes.READ_COMMAND}; {disk_full_check}; {fence_check}; true"


def describe_database(
    topology: Topology,
    name: str,
    outcomes: Mapping[str, Outcome],
    chosen: str | None = None,
    standby_outcomes: Mapping[str, Outcome] | None = None,
    seen_up: list[str] | None = None,
) -> DatabaseRow:
    """Return the state of a database, its nodes and its standbys.

    Args:
        topology: The topology of the cluster.
        name: The name of the database.
        outcomes: The outcome of `state_command` on each database node.
        chosen: The node to which load balancers send writes, if any.
        standby_outcomes: The outcome of `standby.STATE_COMMAND` on each standby node.
        seen_up: The nodes that pass the load balancers' check for writes; None if no load balancer reports.
    """
    database = topology.databases[name]
    mode = MODES[database.mode]
    nodes = {node: mode.member(outcomes.get(node)) for node in database.nodes}
    full = [node for node, server in nodes.items() if refused_login(server, outcomes.get(node, NOT_RUN))]
    row: DatabaseRow = {
        "engine": database.engine,
        "mode": database.mode,
        "through": database.through,
        "addresses": client_addresses(topology, database),
        "fenced": any(outcome.stdout.endswith("fenced\n") for outcome in outcomes.values()),
        "restore": describe_restore(outcomes),
        "no_room": [node for node, outcome in outcomes.items() if "no_room" in outcome.stdout.splitlines()],
        "no_connection": full,
        "nodes": nodes,
        "standby": {
            node: standby.member(standby.parse_reports((standby_outcomes or {}).get(node)).get(name))
            for node in database.standby
        },
        "unknown": unknown_nodes(outcomes, database.nodes)
        + full
        + unknown_nodes(standby_outcomes or {}, database.standby),
        "seen_up": seen_up,
        "spares": list(database.spares),
        **mode.describe(database, nodes, chosen),
    }
    # In a two-site database, one site is always read-only. The service `sites` checks that it is the right site.
    if pair_of(topology, name):
        row["read_only_site"] = has_quorum(row) and not row["writable"]
    if is_undetermined(row):
        row["guarantee"] = "unknown whether it accepts writes"
    elif silent_nodes(row) and mode.counts_unknown_nodes(row) and row["guarantee"] != galera.SPLIT_GUARANTEE:
        row["guarantee"] = f"without counting {', '.join(silent_nodes(row))} (not asked): {row['guarantee']}"
    return row


def refused_login(server: ServerRow, outcome: Outcome) -> bool:
    """Return whether a server could not be asked, because it had no free connection. It may well serve clients."""
    return outcome.rc == 0 and not server["state"] and REFUSAL in outcome.stderr + server.get("why", "")


def silent_nodes(row: DatabaseRow) -> list[str]:
    """Return the nodes of a database that could not be asked, without its standbys."""
    return [node for node in row["unknown"] if node in row["nodes"]]


def is_undetermined(row: DatabaseRow) -> bool:
    """Return whether a node that could not be asked may accept writes, while no other node is known to.

    The question is settled if the primary answers, if the load balancers find no node that accepts writes, or if
    the silent nodes are a minority to which the running servers are not connected.
    """
    if is_working(row) or row["fenced"] or row["primary"] or row.get("writers") or row["seen_up"] == []:
        return False
    silent, votes = silent_nodes(row), row["quorum"]["votes"] if row["quorum"] else len(row["nodes"])
    is_minority = len(silent) + votes - len(row["nodes"]) < majority_of(votes)  # an arbiter is never asked
    has_running = any(node["state"] for node in row["nodes"].values())
    is_cut_off = is_minority and has_running and not MODES[row["mode"]].counts_unknown_nodes(row)
    return bool(silent) and not (is_cut_off and not row["seen_up"])


def undetermined_problem(name: str, row: DatabaseRow) -> StatusProblem:
    """Return the problem that it is unknown whether a database accepts writes.

    A recovery is mentioned only if some nodes answer, and nothing shows that the others are running.
    """
    mode, silent = MODES[row["mode"]], silent_nodes(row)
    evidence = balancer_evidence(row["seen_up"])
    if mode.counts_unknown_nodes(row):
        evidence = evidence or "other nodes are still connected"
    may_be_down = not evidence and not row["no_connection"] and len(silent) < len(row["nodes"])
    return unknown_problem(
        f"database {name}: unknown whether it accepts writes",
        silent,
        evidence="no other node accepts writes" if may_be_down else evidence,
        if_down=mode.next_command(name, row, "") if may_be_down else "",
    )


def is_working(row: DatabaseRow) -> bool:
    """Return whether a database accepts writes, or is the healthy, read-only site of a two-site database."""
    return bool(row["writable"] or row.get("read_only_site"))


def describe_restore(outcomes: Mapping[str, Outcome]) -> dict[str, str] | None:
    """Return the state of a database's restore; None if no node has a record of a restore.

    A record can describe an unfinished restore, or a finished one whose replaced data is still kept. In the
    result, the key `node` is the restored node, or empty for the whole database. The key `told` is a text that
    describes the state of the restore and the next step.
    """
    note = notes.most_important(
        parsed for outcome in outcomes.values() if (parsed := notes.parse_output(outcome.stdout))
    )
    if note is None:
        return None
    row = {"phase": note.phase, "to": note.to, "began": note.began, "node": note.node}
    return {**row, "told": notes.describe_progress(note)}


def client_addresses(topology: Topology, database: Database) -> dict[str, str]:
    """Return the `write` and `read` addresses for clients, each as "ADDRESS:PORT"; empty without a balancer."""
    balancer = topology.load_balancers.get(database.through or "")
    if balancer is None or not balancer.virtual_ips:
        return {}
    address, ports = balancer.virtual_ips[0].address, database.ports
    return {"write": f"{address}:{ports.write}", "read": f"{address}:{ports.read}"}


def problems(
    topology: Topology, rows: Mapping[str, DatabaseRow], reachable: Mapping[str, bool]
) -> Iterator[StatusProblem]:
    """Yield each problem. `reachable` says which nodes answered; unreachable nodes are reported elsewhere."""
    for name, row in rows.items():
        yield from database_problems(name, row, unreachable=not any(reachable.get(node) for node in row["nodes"]))
        yield from node_problems(name, topology.databases[name], row, reachable)


def fenced_message(name: str) -> str:
    """Return the message about a fenced database. `cluster verify` uses it too."""
    return f"database {name} is fenced and accepts no writes; run `cluster db unfence {name}`"


def database_problems(name: str, row: DatabaseRow, *, unreachable: bool) -> Iterator[StatusProblem]:
    """Yield the problems of a whole database: an unfinished restore, blocked writes (a fence), or no writer.

    `unreachable` is true if no node of the database answers. Then only `cluster up` can help.
    """
    if (restore := row["restore"]) and restore["phase"] not in notes.FINISHED_PHASES:
        command = notes.next_command(name, restore["phase"], restore["node"])
        yield StatusProblem(f"database {name}: {restore['told']}", command)
    if row["fenced"]:
        yield StatusProblem(fenced_message(name), f"cluster db unfence {name}")
    elif is_undetermined(row):
        yield undetermined_problem(name, row)
    elif not is_working(row):
        command = "cluster up" if unreachable else MODES[row["mode"]].next_command(name, row, "")
        yield StatusProblem(f"database {name}: no node accepts writes", command)


def node_problems(
    name: str, database: Database, row: DatabaseRow, reachable: Mapping[str, bool]
) -> Iterator[StatusProblem]:
    """Yield the problems of a database's reachable nodes and standbys, and the problems that its mode reports."""
    for node in row["no_room"]:
        text = (
            f"{node}: its disk is full, so its server for database {name} was stopped; "
            "the server will start when there is free space"
        )
        yield StatusProblem(text, f"cluster exec -n {node} 'df -h'")
    for node in row["no_connection"]:
        text = f"{node}: its server for database {name} has no free connection, so its state is unknown"
        yield StatusProblem(
            text, "stop some clients, or raise `max_connections` in `settings` and run: cluster up"
        )
    mode = MODES[row["mode"]]
    caution = undetermined_problem(name, row).command if is_undetermined(row) else ""
    reported = [
        (node, text, caution or mode.next_command(name, row, node)) for node, text in mode.problems(database, row)
    ]
    reported += [
        (node, text, standby.next_command(name, row["standby"][node], node))
        for node, text in standby.problems(name, database, row["standby"])
    ]
    for node, text, command in reported:
        if not node:
            yield StatusProblem(f"database {name}: {text}", command)
        elif node not in (*row["no_room"], *row["unknown"]) and reachable.get(node):
            yield StatusProblem(f"{node}: {text} in database {name}", command)


def selected_writer(answers: QueryResults, name: str) -> str | None:
    """Return the node to which all reachable load balancers send writes; None if they do not agree."""
    topology, tables = answers.topology, answers.for_query("tables")
    backend, servers = f"{first_site(topology, name)}-{WRITE}", writer_candidates(topology, name)
    writers = {
        stick_table_server(tables.get(node, NOT_RUN), backend, servers)
        for balancer in balancers_of(topology, name)
        for node in topology.load_balancers[balancer].nodes
    } - {None}
    return writers.pop() if len(writers) == 1 else None


def queries(topology: Topology, host: Host) -> dict[str, str]:
    """Return the status commands to run on a database node or a standby."""
    database = next((candidate for candidate in topology.databases.values() if host.name in candidate.nodes), None)
    return {
        **({"database": state_command(database)} if database else {}),
        **({"standby": standby.STATE_COMMAND} if "standby" in host.groups else {}),
    }


def describe_databases(answers: QueryResults) -> dict[str, DatabaseRow]:
    """Return the state of each database."""
    outcomes, standby_outcomes = answers.for_query("database"), answers.for_query("standby")
    return {
        name: describe_database(
            answers.topology,
            name,
            {node: outcomes[node] for node in database.nodes},
            selected_writer(answers, name),
            {node: standby_outcomes[node] for node in database.standby},
            servers_seen_up(
                answers, balancers_of(answers.topology, name), f"{first_site(answers.topology, name)}-{WRITE}"
            ),
        )
        for name, database in answers.topology.databases.items()
    }


STATUS: Status[dict[str, DatabaseRow]] = Status(
    "databases",
    queries,
    describe_databases,
    lambda topology, document: problems(topology, STATUS.of(document), node_reachability(document)),
    shows_split_brain=lambda rows: any(row["guarantee"] == galera.SPLIT_GUARANTEE for row in rows.values()),
)
