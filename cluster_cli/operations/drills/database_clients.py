"""Create the schema and user of the database test clients, and read back the rows that the clients wrote."""

import sys
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from functools import partial

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import mysql_password
from cluster_cli.control.database.active_site import active_site
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.shell import find_writer
from cluster_cli.operations.drills.clients import ClientSettings
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.undo import ACCOUNT, PROBE_TABLE, REMOVE_SQL, SCHEMA, remove_rows_later
from cluster_cli.operations.drills.web_clients import root_certificate
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.status import client_addresses
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_cli.topology.site_pairs import pair_of
from cluster_node.drill.rows import TABLE

CATCH_UP_SECONDS = 60.0  # how long replicas may take to receive all rows
CLIENT_PREFIX = "database "  # the start of a client's name
CREATE_SQL = (
    f"{REMOVE_SQL} CREATE DATABASE {SCHEMA}; CREATE USER '{ACCOUNT}'@'%' IDENTIFIED BY '{{password}}'; "
    f"GRANT ALL ON {SCHEMA}.* TO '{ACCOUNT}'@'%'; CREATE TABLE {SCHEMA}.{TABLE} (id BIGINT PRIMARY KEY, "
    "writer INT NOT NULL, sequence INT NOT NULL, payload VARCHAR(200) NOT NULL) ENGINE = InnoDB; "
    f"CREATE TABLE {SCHEMA}.{PROBE_TABLE} (id INT PRIMARY KEY, moment DATETIME(6)) ENGINE = InnoDB;"
)


@contextmanager
def database_clients(
    workspace: Workspace, guard: Guard, names: Collection[str] | None = None
) -> Iterator[list[ClientSettings]]:
    """Create a test schema and a user in each database, and yield the settings of a client for each database.

    The schemas and users are removed when the `with` block exits. `names` selects the databases; None selects all.
    """
    root_ca, clients = root_certificate(workspace), []
    all_databases = workspace.topology.databases.items()
    # If a database has two sites, both have the same rows, so one client is enough.
    databases = {
        name: config
        for name, config in all_databases
        if (not config.second_site if names is None else name in names)
    }
    leftovers = {name: {"what": "rows", "database": name} for name in databases}
    try:
        for name, database in databases.items():
            live, password = active_site(LiveDatabase(name, database, workspace)), mysql_password()
            guard.expect(f"rows of {name}", leftovers[name])
            remove_rows_later(live)
            live.query(find_writer(live), CREATE_SQL.format(password=password), seconds=30)
            address, _, port = client_addresses(workspace.topology, database).get("write", "").rpartition(":")
            clients.append(
                {
                    "name": CLIENT_PREFIX + name,
                    "addresses": [address] if address else [live.address(node) for node in live.nodes],
                    "port": int(port or DATABASE_PORT),
                    "user": ACCOUNT,
                    "password": password,
                    "schema": SCHEMA,
                    "root_certificate": root_ca,
                }
            )
        yield clients
    finally:
        if not isinstance(sys.exception(), KeyboardInterrupt):  # after Ctrl-C, guard.py cleans up instead
            for name, leftover in leftovers.items():
                guard.undo(f"rows of {name}", leftover)


def rows_on_nodes(workspace: Workspace, client: str, expected: set[int]) -> dict[str, set[int] | None]:
    """Return the IDs of the test rows on each node. If the database has two sites, both are included.

    Wait for the replicas to receive the `expected` rows. The value is None for a node whose rows cannot be read.
    """
    name, topology = client.removeprefix(CLIENT_PREFIX), workspace.topology
    pair = pair_of(topology, name)
    sites = [LiveDatabase(site, topology.databases[site], workspace) for site in (pair.sites if pair else (name,))]
    rows: dict[str, set[int] | None] = {}
    for _ in attempts(CATCH_UP_SECONDS):
        for live in sites:
            nodes = [node for node in live.nodes if node not in live.database.delayed]
            rows |= live.on_all(nodes, partial(rows_on_node, live))
        if all(numbers is not None and expected <= numbers for numbers in rows.values()):
            break
    return rows


def rows_on_node(live: LiveDatabase, node: str) -> set[int] | None:
    """Return the IDs of the test rows on a node, or None if the query fails, for example while the node joins."""
    try:
        return {int(row[0]) for row in live.query(node, f"SELECT id FROM {SCHEMA}.{TABLE}", seconds=30)}
    except ClusterError:
        return None
