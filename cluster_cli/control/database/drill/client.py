"""Create the schema and user of a database's test client, read back the client's rows, and remove all that."""

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from functools import partial

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import mysql_password
from cluster_cli.control.database.active_site import active_site
from cluster_cli.control.database.drill.schema import (
    ACCOUNT,
    CREATE_SQL,
    SCHEMA,
    remove_rows,
    remove_rows_later,
)
from cluster_cli.control.database.drill.writers import WriterSampler
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.shell import find_writer
from cluster_cli.control.drill_client import ClientControl, Found, Settings
from cluster_cli.topology.site_pairs import pair_of
from cluster_node.database.drill import TABLE


class DrillControl(ClientControl):
    """The control of the test client of a database. If the database has two sites, the active one is used."""

    def prepare(self) -> Settings:
        """Create the schema and the user. Without a load balancer, the client tries the nodes in turn."""
        live, password = active_site(self.sites()[0]), mysql_password()
        if not self.on_twin:  # a rehearsal can outlast the timer
            remove_rows_later(live)
        live.query(find_writer(live), CREATE_SQL.format(password=password), seconds=30)
        addresses = self.client.settings["addresses"] or [live.address(node) for node in live.nodes]
        return self.settings() | {"addresses": addresses, "user": ACCOUNT, "password": password, "schema": SCHEMA}

    @contextmanager
    def watching(self) -> Iterator[list[str]]:
        """Check that two servers never accept writes at the same time."""
        problems: list[str] = []
        with WriterSampler(active_site(self.sites()[0])) as sampler:
            yield problems
        problems += sampler.problems()

    def read(self, _numbers: Collection[int]) -> Found:
        """Return the IDs of the test rows on each node of all sites, except for delayed replicas."""
        rows: Found = {}
        for live in self.sites():
            nodes = [node for node in live.nodes if node not in live.database.delayed]
            rows |= live.on_all(nodes, partial(rows_on_node, live))
        return rows

    def remove(self, _numbers: Collection[int] = ()) -> None:
        """Remove the schema and the user."""
        remove_rows(active_site(self.sites()[0]))

    def sites(self) -> list[LiveDatabase]:
        """Return the database, or both of its sites."""
        name, topology = self.client.settings["database"], self.workspace.topology
        pair = pair_of(topology, name)
        names = pair.sites if pair else (name,)
        return [LiveDatabase(site, topology.databases[site], self.workspace) for site in names]


def rows_on_node(live: LiveDatabase, node: str) -> set[int] | None:
    """Return the IDs of the test rows on a node, or None if the query fails, for example while the node joins."""
    try:
        return {int(row[0]) for row in live.query(node, f"SELECT id FROM {SCHEMA}.{TABLE}", seconds=30)}
    except ClusterError:
        return None
