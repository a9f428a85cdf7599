"""The state of databases of all modes."""

from collections.abc import Iterator, Mapping
from typing import Any, Protocol

from cluster_cli.base.haproxy import table_server
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import Answers, Status, StatusProblem, reachable
from cluster_cli.services.database import galera_status as galera
from cluster_cli.services.database import group_replication_status as group_replication
from cluster_cli.services.database import replication_status as replication
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database import standby_status as standby
from cluster_cli.services.database.frontends import WRITE
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import balancers_of, first_site, pair_of, writer_candidates

FENCES = {"mariadb": "/etc/mysql/mariadb.conf.d/99-fenced.cnf", "mysql": "/etc/mysql/conf.d/99-fenced.cnf"}

# Role doorbell (the health check service) writes this file when it stops a server because the disk is full.
NO_ROOM = "/run/cluster-room/ended"


class Mode(Protocol):
    """The functions of a mode's status module."""

    QUESTION: str

    def member(self, outcome: Outcome | None) -> dict[str, Any]:
        """Return the state that a node reports. Its key `state` is None if the server does not answer."""

    def describe(
        self, database: Database, nodes: Mapping[str, Mapping[str, Any]], chosen: str | None
    ) -> dict[str, Any]:
        """Return the state of the whole database. `chosen` is the node to which load balancers send writes."""

    def problems(self, database: Database, row: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
        """Yield problems as (node, sentence). The node is empty for a problem of the whole database."""

    def next_command(self, name: str, row: Mapping[str, Any], node: str) -> str:
        """Return the command that solves a problem of a node, or of the whole database if `node` is empty."""


MODES: Mapping[str, Mode] = {
    "galera": galera,
    "group_replication": group_replication,
    "replication": replication,
}


def question(database: Database) -> str:
    """Return the shell command that reads the state of a node."""
    fenced = f"test -e {FENCES[database.engine]} && echo fenced"
    no_room = f"test -e {NO_ROOM} && echo no_room"
    return f"{MODES[database.mode].QUESTION}; {notes.QUESTION}; {no_room}; {fenced}; true"


def described(
    topology: Topology,
    name: str,
    found: Mapping[str, Outcome],
    chosen: str | None = None,
    standby_answers: Mapping[str, Outcome] | None = None,
) -> dict[str, Any]:
    """Return the state of a database, its nodes and its standbys.

    Args:
        topology: The topology of the cluster.
        name: The name of the database.
        found: The answer of each database node to the command from `question`.
        chosen: The node to which load balancers send writes, if any.
        standby_answers: The answer of each standby node to `standby.QUESTION`.
    """
    database = topology.databases[name]
    mode = MODES[database.mode]
    nodes = {node: mode.member(found.get(node)) for node in database.nodes}
    row: dict[str, Any] = {
        "engine": database.engine,
        "mode": database.mode,
        "through": database.through,
        "addresses": client_addresses(topology, database),
        "fenced": any(answer.stdout.endswith("fenced\n") for answer in found.values()),
        "restore": restore(found),
        "no_room": [node for node, answer in found.items() if "no_room" in answer.stdout.splitlines()],
        "nodes": nodes,
        "standby": {
            node: standby.member(standby.rows((standby_answers or {}).get(node)).get(name))
            for node in database.standby
        },
    }
    row["spares"] = list(database.spares)
    row |= mode.describe(database, nodes, chosen)
    if pair_of(topology, name):  # one of the two sites is always read-only; service `sites` checks which one
        row["read_only_site"] = has_quorum(row) and not row["writable"]
    return row


def has_quorum(row: Mapping[str, Any]) -> bool:
    """Return whether enough nodes work to take writes.

    That needs a majority or, in mode `replication`, a primary that would take writes if its site were active.
    """
    if row["quorum"]:
        return bool(row["quorum"]["has"])
    return bool(row["primary"] and row["nodes"][row["primary"]]["site_primary"] and not row["writers"])


def is_working(row: Mapping[str, Any]) -> bool:
    """Return whether a database takes writes, or is a site that is read-only although it works."""
    return bool(row["writable"] or row.get("read_only_site"))


def restore(found: Mapping[str, Outcome]) -> dict[str, str] | None:
    """Return the unconfirmed restore of a database; None if there is none.

    In the result, `node` is the restored node, or empty for the whole database. `told` is a sentence about the
    state and the next step.
    """
    note = notes.told(each for answer in found.values() if (each := notes.parse_answer(answer.stdout)))
    if note is None:
        return None
    row = {"phase": note.phase, "to": note.to, "began": note.began, "node": note.node}
    return {**row, "told": notes.predicate(note)}


def client_addresses(topology: Topology, database: Database) -> dict[str, str]:
    """Return the `write` and `read` addresses for clients, each as "ADDRESS:PORT"; empty without a balancer."""
    balancer = topology.load_balancers.get(database.through or "")
    if balancer is None or not balancer.virtual_ips:
        return {}
    address, ports = balancer.virtual_ips[0].address, database.ports
    return {"write": f"{address}:{ports.write}", "read": f"{address}:{ports.read}"}


def problems(
    topology: Topology, rows: Mapping[str, Mapping[str, Any]], reachable: Mapping[str, bool]
) -> Iterator[StatusProblem]:
    """Yield each problem. `reachable` says which nodes answered; unreachable nodes are reported elsewhere."""
    for name, row in rows.items():
        yield from problems_of_all(name, row, unreachable=not any(reachable.get(node) for node in row["nodes"]))
        yield from problems_of_nodes(name, topology.databases[name], row, reachable)


def fenced(name: str) -> str:
    """Return the sentence about a fenced database. `cluster verify` uses it too."""
    return f"database {name} is fenced: it takes no writes until `cluster db unfence {name}`"


def problems_of_all(name: str, row: Mapping[str, Any], *, unreachable: bool) -> Iterator[StatusProblem]:
    """Yield the problems of a whole database: an unfinished restore, a fence, and no node that takes writes.

    `unreachable` is true if no node of the database answers. Then only `cluster up` can help.
    """
    if (restore := row["restore"]) and restore["phase"] not in notes.ENDED:
        command = notes.next_command(name, restore["phase"], restore["node"])
        yield StatusProblem(f"database {name}: {restore['told']}", command)
    if row["fenced"]:
        yield StatusProblem(fenced(name), f"cluster db unfence {name}")
    elif not is_working(row):
        command = "cluster up" if unreachable else MODES[row["mode"]].next_command(name, row, "")
        yield StatusProblem(f"database {name}: no node takes writes", command)


def problems_of_nodes(
    name: str, database: Database, row: Mapping[str, Any], reachable: Mapping[str, bool]
) -> Iterator[StatusProblem]:
    """Yield the problems of a database's reachable nodes and standbys, and mode-specific database problems."""
    for node in row["no_room"]:
        text = f"{node}: its disk is full, so its server of {name} was stopped; it starts when there is space"
        yield StatusProblem(text, f"cluster exec -n {node} 'df -h'")
    mode = MODES[row["mode"]]
    found = [(node, text, mode.next_command(name, row, node)) for node, text in mode.problems(database, row)]
    found += [
        (node, text, standby.next_command(name, row["standby"][node], node))
        for node, text in standby.problems(name, database, row["standby"])
    ]
    for node, text, command in found:
        if not node:
            yield StatusProblem(f"database {name}: {text}", command)
        elif node not in row["no_room"] and reachable.get(node):
            yield StatusProblem(f"{node}: {text} in database {name}", command)


def writer(answers: Answers, name: str) -> str | None:
    """Return the node to which all reachable load balancers send writes; None if they do not agree."""
    topology, tables = answers.topology, answers.to("tables")
    backend, servers = f"{first_site(topology, name)}-{WRITE}", writer_candidates(topology, name)
    said = {
        table_server(tables.get(node, NOT_RUN), backend, servers)
        for balancer in balancers_of(topology, name)
        for node in topology.load_balancers[balancer].nodes
    } - {None}
    return said.pop() if len(said) == 1 else None


def questions(topology: Topology, host: Host) -> dict[str, str]:
    """Return the commands for database nodes and standbys."""
    held = next((each for each in topology.databases.values() if host.name in each.nodes), None)
    return {
        **({"database": question(held)} if held else {}),
        **({"standby": standby.QUESTION} if "standby" in host.groups else {}),
    }


def described_all(answers: Answers) -> dict[str, Any]:
    """Return the state of each database."""
    own, standby_answers = answers.to("database"), answers.to("standby")
    return {
        name: described(
            answers.topology,
            name,
            {node: own[node] for node in each.nodes},
            writer(answers, name),
            {node: standby_answers[node] for node in each.standby},
        )
        for name, each in answers.topology.databases.items()
    }


STATUS = Status(
    "databases",
    questions,
    described_all,
    lambda topology, document: problems(topology, document["databases"], reachable(document)),
    shows_split=lambda rows: any(row["guarantee"] == galera.SPLIT for row in rows.values()),
)
