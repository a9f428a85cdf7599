"""The test clients of databases: their schema and database user, and the rows that they have written."""

import sys
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from functools import partial

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import mysql_password
from cluster_cli.databases.active_site import active_site
from cluster_cli.databases.live import Live
from cluster_cli.databases.shell import writer
from cluster_cli.operations.drills.clients import ClientSettings
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.undo import ACCOUNT, PROBES, REMOVE, SCHEMA, remove_rows_later
from cluster_cli.operations.drills.web_clients import root_certificate
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.status import client_addresses
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_cli.topology.site_pairs import pair_of
from cluster_node.drill.rows import TABLE

CATCH_UP_SECONDS = 60.0  # for replicas to receive all rows
PREFIX = "database "  # the start of a client's name
CREATE = (
    f"{REMOVE} CREATE DATABASE {SCHEMA}; CREATE USER '{ACCOUNT}'@'%' IDENTIFIED BY '{{password}}'; "
    f"GRANT ALL ON {SCHEMA}.* TO '{ACCOUNT}'@'%'; CREATE TABLE {SCHEMA}.{TABLE} (id BIGINT PRIMARY KEY, "
    "writer INT NOT NULL, sequence INT NOT NULL, payload VARCHAR(200) NOT NULL) ENGINE = InnoDB; "
    f"CREATE TABLE {SCHEMA}.{PROBES} (id INT PRIMARY KEY, moment DATETIME(6)) ENGINE = InnoDB;"
)


@contextmanager
def database_clients(
    workspace: Workspace, guard: Guard, names: Collection[str] | None = None
) -> Iterator[list[ClientSettings]]:
    """Create a test schema and a user in each database, and yield the settings of a client for each database.

    The schemas and users are removed at the end. `names` selects the databases; None selects all.
    """
    trusted, found = root_certificate(workspace), []
    known = workspace.topology.databases.items()
    # Both sites of a database have the same rows, so they get only one client.
    databases = {name: each for name, each in known if (not each.second_site if names is None else name in names)}
    leftovers = {name: {"what": "rows", "database": name} for name in databases}
    try:
        for name, database in databases.items():
            live, password = active_site(Live(name, database, workspace)), mysql_password()
            guard.expect(f"rows of {name}", leftovers[name])
            remove_rows_later(live)
            live.ask(writer(live), CREATE.format(password=password), seconds=30)
            address, _, port = client_addresses(workspace.topology, database).get("write", "").rpartition(":")
            found.append(
                {
                    "name": PREFIX + name,
                    "addresses": [address] if address else [live.address(node) for node in live.nodes],
                    "port": int(port or DATABASE_PORT),
                    "user": ACCOUNT,
                    "password": password,
                    "schema": SCHEMA,
                    "root_certificate": trusted,
                }
            )
        yield found
    finally:
        if not isinstance(sys.exception(), KeyboardInterrupt):  # after Ctrl-C, the guard removes them
            for name, leftover in leftovers.items():
                guard.undo(f"rows of {name}", leftover)


def rows_on_nodes(workspace: Workspace, client: str, wanted: set[int]) -> dict[str, set[int] | None]:
    """Return the ids of the test rows by node, at both sites if there are two.

    Replicas get time to receive the `wanted` rows. The value is None for a node whose rows cannot be read.
    """
    name, topology = client.removeprefix(PREFIX), workspace.topology
    pair = pair_of(topology, name)
    sites = [Live(site, topology.databases[site], workspace) for site in (pair.sites if pair else (name,))]
    rows: dict[str, set[int] | None] = {}
    for _ in attempts(CATCH_UP_SECONDS):
        for live in sites:
            nodes = [node for node in live.nodes if node not in live.database.delayed]
            rows |= live.on_all(nodes, partial(rows_on_node, live))
        if all(numbers is not None and wanted <= numbers for numbers in rows.values()):
            break
    return rows


def rows_on_node(live: Live, node: str) -> set[int] | None:
    """Return the ids of the test rows on a node, or None if queries fail, for example while the node joins."""
    try:
        return {int(row[0]) for row in live.ask(node, f"SELECT id FROM {SCHEMA}.{TABLE}", seconds=30)}
    except ClusterError:
        return None
