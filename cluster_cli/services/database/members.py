"""The nodes of databases: those with data, and those that vote."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.members import Document, Members, answers, majority
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology

INSTEAD = "first replace it with a spare node: cluster db replace {node}"


def members(topology: Topology) -> Iterator[Members]:
    """Yield the data nodes of each database. If the database needs a quorum, also yield its voters."""
    for name, database in topology.databases.items():
        yield Members(
            "database",
            name,
            database.nodes,
            works=partial(holds_data, name),
            copies=True,
            state=("databases", name),
            instead=INSTEAD,
        )
        if database.mode != "replication":
            needed, works = majority(database.voters), partial(votes, name, database)
            yield Members("database", name, database.voters, needed, works)


def holds_data(name: str, document: Document, node: str) -> bool:
    """Return whether a node has all data of a database, or is receiving the latest changes."""
    row = document["databases"][name]
    return node == row["primary"] or bool(row["replicas"].get(node, {}).get("running"))


def votes(name: str, database: Database, document: Document, node: str) -> bool:
    """Return whether a node votes. A data node counts only if its server is up to date."""
    return holds_data(name, document, node) if node in database.nodes else answers(document, node)
