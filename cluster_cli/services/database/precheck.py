"""Refuse to rename a running database. Name tables that Galera cannot replicate, and clients that are cut off."""

from collections.abc import Iterator

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.holdings import Loss
from cluster_cli.contract.precheck import Local, NodeOutputs, Precheck, ValidSecrets
from cluster_cli.contract.secret_names import former_database_accounts
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import first_site

MAX_NAMED_TABLES = 10


def refuse_other_database(topology: Topology, outputs: NodeOutputs, _accepted: ValidSecrets) -> None:
    """Raise ClusterError if a node of a database is running a database of another name."""
    for name, database in topology.databases.items():
        for node in database.nodes:
            if node in outputs and (other := outputs[node]["database"]) not in ("", name):
                raise ClusterError(
                    f"{node} runs database `{other}`, which cannot become database `{name}`",
                    where=f"databases.{name}",
                    why="the name identifies a database's replication, its passwords and its backups",
                    hint=f"nothing was changed; keep the name `{other}`. To use {node} for another database, "
                    "stop its server and move the content of /var/lib/mysql away",
                )


def unreplicated_tables(topology: Topology, outputs: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss for each Galera database that has tables of other engines than InnoDB."""
    for name, database in topology.databases.items():
        found = [outputs[node] for node in database.nodes if node in outputs and database.mode == "galera"]
        tables = sorted({tuple(table) for output in found for table in output["tables"]})
        if not tables:
            continue
        names = ", ".join(map(".".join, tables[:MAX_NAMED_TABLES]))
        names += f" and {len(tables) - MAX_NAMED_TABLES} more" if len(tables) > MAX_NAMED_TABLES else ""
        is_replicated = sum(bool(output["tables"]) for output in found) > 1
        yield Loss(
            f"databases.{name}",
            f"has tables that do not use InnoDB, so writes to them reach only one node and no backup: {names}",
            conversion_advice(*tables[0], is_replicated=is_replicated),
        )


def connected_former_accounts(topology: Topology, local: Local, outputs: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss for each account that the run would lock, and that has a client now."""
    for name, database in topology.databases.items():
        first, answered = first_site(topology, name), [node for node in database.nodes if node in outputs]
        for account in former_database_accounts(first, database.accounts, local.secrets):
            if nodes := [node for node in answered if account in outputs[node]["connected"]]:
                text = f"is no longer listed, so it is locked, and its clients on {', '.join(nodes)} are cut off"
                yield Loss(f"databases.{first}.accounts.{account}", text, "list the account again")


def conversion_advice(schema: str, table: str, *, is_replicated: bool) -> str:
    """Return how to convert a table.

    In a group, ALTER TABLE converts each node's own rows, and the nodes would still differ. So the rows of one
    node are also inserted into a new table, which Galera replicates.
    """
    new, old = (f"{identifier(schema)}.{identifier(name)}" for name in (table, f"{table}_old"))
    alter = f"ALTER TABLE {new} ENGINE=InnoDB"
    if not is_replicated:
        return f"convert each table first: {alter}"
    return (
        f"pause the writes to each table, and convert it on the node that accepts writes: {alter}; "
        f"RENAME TABLE {new} TO {old}; CREATE TABLE {new} LIKE {old}; INSERT INTO {new} SELECT * FROM {old}; "
        f"then look for rows that only other nodes have in {old}, and drop it"
    )


def identifier(name: str) -> str:
    """Return a name for SQL, quoted only if it has to be."""
    return name if name.isidentifier() else "`" + name.replace("`", "``") + "`"


PRECHECK = Precheck(
    "database.existing",
    lambda *_: (),
    refuse_other_database,
    unreplicated_tables,
    local_losses=connected_former_accounts,
)
