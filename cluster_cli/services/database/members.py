"""Declare each database's groups of nodes: its data nodes and its voting nodes."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.document import Document
from cluster_cli.contract.members import DataFormat, Members, fixed_size_hint, is_node_healthy, majority
from cluster_cli.services.database.status import STATUS
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology

MARIADB_FORMAT = DataFormat(
    "MariaDB", caution="Do not change schemas or database users until the upgrade is complete."
)


def members(topology: Topology) -> Iterator[Members]:
    """Yield the data nodes of each database. If the database needs a quorum, also yield its voters."""
    for name, database in topology.databases.items():
        yield Members(
            "database",
            name,
            database.nodes,
            is_healthy=partial(holds_data, name),
            has_replicas=True,
            data_format=MARIADB_FORMAT if database.engine == "mariadb" else None,
            # A replica need not catch up to be healthy. One that has stopped with an error still receives data.
            copying_units=() if database.mode == "replication" else (database.engine,),
            state=("databases", name),
            removal_hint=removal_hint(name, database),
        )
        if database.mode != "replication":
            needed, works = majority(database.voters), partial(is_voting, name, database)
            hint = fixed_size_hint(f"databases.{name}.arbiter")
            yield Members("database", name, database.voters, needed, works, removal_hint=hint)


def removal_hint(name: str, database: Database) -> str:
    """Return how to replace a data node that the database needs. `cluster db replace` needs a spare node."""
    if database.spares:
        return "first replace it with a spare node: cluster db replace {node}"
    return (
        f"add a node without a database to `databases.{name}.spares`, run `cluster up`, then repeat this command"
    )


def holds_data(name: str, document: Document, node: str) -> bool:
    """Return whether a node has all of a database's data, or is receiving the latest changes."""
    row = STATUS.of(document)[name]
    return node == row["primary"] or bool(row["replicas"].get(node, {}).get("running"))


def is_voting(name: str, database: Database, document: Document, node: str) -> bool:
    """Return whether a node votes. A data node counts only if its server is up to date."""
    return holds_data(name, document, node) if node in database.nodes else is_node_healthy(document, node)
