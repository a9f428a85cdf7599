"""A lab with a database at two sites, and clients that write to the database.

The clients record the outcome of each insert in a "ledger" (cluster_node/database/ledger.py).
"""

import random
import re
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path

from cluster_node.database.ledger import Ledger, Row, Verdict, connect, create_table, tls_context, verdict

from ..conftest import Stack
from .command import Done, cluster, interrupt, wait_for
from .data_tier import DRILL, SEED, TABLE_NUMBERS, WRITERS

ROWS = 100 if DRILL else 20  # wait for this many rows to be sure that clients are writing
DATABASE_NAMES = {"east": "main", "west": "main-west"}  # the database at each site
OTHER_SITE = {"east": "west", "west": "east"}
# Seconds that each client waits between two inserts. Without this pause, the replicating site would fall behind,
# because a single thread there applies the inserts of all clients. The pause is longer in `make test`, where
# another lab shares the CPUs.
PAUSE = 0.2 if DRILL else 1.5
MYSQL_PAUSE = 0.6  # six MySQL servers on two cores cannot apply rows any faster


class TwoSites:
    """The lab. Its sites are named `east` and `west`."""

    def __init__(self, stack: Stack, folder: Path) -> None:
        self.stack, self.folder = stack, folder
        topology = stack.workspace.topology
        self.data_nodes = {site: topology.databases[name].nodes for site, name in DATABASE_NAMES.items()}
        self.nodes = {
            site: [name for name, node in topology.nodes.items() if node.site == site] for site in DATABASE_NAMES
        }
        self.addresses = {
            site: str(topology.load_balancers[site].virtual_ips[0].address) for site in DATABASE_NAMES
        }
        self.mode, self.engine = topology.databases["main"].mode, topology.databases["main"].engine
        self.port = topology.databases["main"].ports.write
        self.password = self.run("secrets", "show", "database_main.shop").out.strip()
        self.authority = folder / "root.pem"
        self.authority.write_text(self.run("certs", "authority").out)

    def run(self, *args: str) -> Done:
        """Run a command, which must succeed."""
        result = cluster(*args, "-C", self.stack.folder, timeout=900)
        assert result.code == 0, result
        return result

    def interrupted(self, rng: random.Random, seconds: float, *args: str) -> Done:
        """Kill a command at a random moment within `seconds`, and then run it again."""
        interrupt(rng.uniform(0.5, seconds), *args, "-C", self.stack.folder)
        return self.run(*args)

    def state(self) -> dict:  # type: ignore[type-arg]
        """Return the state of the two sites from `cluster status`."""
        return dict(self.stack.status()["sites"]["main"])

    def sql(self, node: str, text: str) -> str:
        """Run SQL on a node, and return the output, which is empty if the server does not respond."""
        argv = [self.engine, "--no-defaults", "--loose-skip-ssl", "-BNe", text]
        return self.stack.peek.run(node, argv, 30).stdout.strip()

    def is_writable(self, site: str) -> bool:
        """Return whether a server of a site accepts writes from applications."""
        return any(self.sql(node, "SELECT @@read_only") == "0" for node in self.data_nodes[site])

    def rows(self, table: str, *sites: str) -> dict[str, list[Row]]:
        """Return the rows on each node of these sites."""
        wait = "SET wsrep_sync_wait = 1;" if self.mode == "galera" else ""
        query = f"{wait} SELECT id, writer, sequence FROM shop.{table}"
        nodes = [node for site in sites for node in self.data_nodes[site]]
        return {
            node: [Row(*map(int, line.split())) for line in self.sql(node, query).splitlines()] for node in nodes
        }

    def settle(self) -> None:
        """Wait until all nodes of both sites have the same last transaction, and the cluster is healthy."""
        nodes = [node for site in DATABASE_NAMES for node in self.data_nodes[site]]
        query = "SELECT @@gtid_executed" if self.engine == "mysql" else "SELECT @@gtid_binlog_pos"

        def in_sync() -> bool:
            return len({self.sql(node, query) or node for node in nodes}) == 1

        wait_for("the same position on all nodes", in_sync, 180, every=1)
        self.stack.settle(120)

    @contextmanager
    def ledger(self, site: str) -> Iterator[Ledger]:
        """Run clients that write to a new table through the load balancer of a site."""
        table, address = f"ledger_{next(TABLE_NUMBERS)}", self.addresses[site]
        with closing(
            connect(address, self.port, "shop", self.password, "shop", tls_context(self.authority), 30)
        ) as connection:
            create_table(connection, table)
        pause = max(PAUSE, MYSQL_PAUSE) if self.engine == "mysql" else PAUSE
        account = (address, self.port, "shop", self.password, "shop", self.authority)
        with Ledger(*account, self.folder / table, WRITERS, SEED, table=table, pause=pause) as ledger:
            ledger.wait_for(ROWS, 60)
            yield ledger

    def verdict(self, ledger: Ledger) -> Verdict:
        """Compare the ledger with all nodes of both sites."""
        self.settle()
        return verdict(ledger.records(), self.rows(ledger.table, *DATABASE_NAMES), ledger.ended)

    def kill(self, site: str) -> None:
        """Cut the power of all nodes of a site."""
        with ThreadPoolExecutor() as pool:
            list(pool.map(self.stack.lab.kill, self.nodes[site]))

    def start(self, site: str) -> None:
        """Start all nodes of a site."""
        with ThreadPoolExecutor() as pool:
            list(pool.map(self.stack.lab.start, self.nodes[site]))

    def wait_for_reports(self, site: str) -> None:
        """After a site has started, wait until each of its database nodes has written its state file."""

        def all_reported() -> bool:
            results = (
                self.stack.peek.run(node, ["ls", "/run/cluster-sites/main.json"]) for node in self.data_nodes[site]
            )
            return all(result.returncode == 0 for result in results)

        wait_for(f"the nodes of {site} to report", all_reported, 120, every=1)

    def saved_rows(self, site: str, table: str) -> tuple[str, list[int]]:
        """Return the site's unreplicated writes, which `cluster site rejoin` stored in a file.

        The result has their SQL, and the ids of the rows that this SQL inserts into `table`.
        """
        text = self.run("site", "writes", site, "--sql").out
        return text, [
            int(row_id)
            for row_id in re.findall(rf"### INSERT INTO `shop`.`{table}`\n### SET\n###   @1=(\d+)", text)
        ]

    def seconds_until_writes(self, site: str, start_time: float) -> float:
        """Return the seconds from `start_time` until a client of a site has written a row."""
        context = tls_context(self.authority)

        def can_write() -> bool:
            try:
                with closing(
                    connect(self.addresses[site], self.port, "shop", self.password, "shop", context)
                ) as connection:
                    create_table(connection, f"probe_{next(TABLE_NUMBERS)}")
            except Exception:
                return False
            return True

        wait_for(f"a write at {site}", can_write, 120)
        return time.monotonic() - start_time
