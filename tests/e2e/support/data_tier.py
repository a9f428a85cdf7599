"""A database of a lab, with test clients (a ledger) that measure the effect of faults."""

import itertools
import os
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

import pymysql
import pytest

from cluster_cli.contract.host import Host
from cluster_cli.control.database.drill.writers import WriterSampler
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.operations.drills.undo import STOP
from cluster_node.database.ledger import Ledger, Row, Verdict, connect, create_table, tls_context, verdict
from tests.figures import report

from ..conftest import Stack
from .batch import Batch
from .command import Done, cluster, wait_for
from .lean import DRILL
from .peek import NodeExecutor

SEED = int(os.environ.get("CLUSTER_SEED", "1"))
WRITERS = 16
# The seconds between two writes, and the number of rows to write before and after a fault.
PAUSE, ROWS = (0.05, 500) if DRILL else (0.2, 200)
SETTLE_SECONDS = 180
SAMPLER_TABLE = "shop.sampler"  # test writes go to this table, to find out which nodes accept writes
TABLE_NUMBERS = itertools.count(int(time.time()))  # every fault uses a new table, even in a reused lab

only_in_drills = pytest.mark.skipif(not DRILL, reason="make drill runs it")


@dataclass(frozen=True)
class Mode:
    """The properties that differ between database modes.

    Attributes:
        name: Name of the mode in the test output.
        database: Name of the database in the topology.
        unit: The systemd unit of the server.
        client: The command line of the SQL client.
        position_query: A query whose result is equal on all nodes after writes have stopped.
        auto_failover: Whether another node takes over automatically.
        auto_recovery: Whether the nodes form a group again automatically after their group has lost its majority.
        gap_seconds: The aim for the median interruption of writes.
    """

    name: str
    database: str
    nodes: tuple[str, ...]
    port: int
    unit: str
    client: str
    position_query: str
    auto_failover: bool
    auto_recovery: bool
    gap_seconds: float


GALERA = Mode(
    name="galera",
    database="main",
    nodes=("db1", "db2", "db3"),
    port=3306,
    unit="mariadb",
    client="mariadb --no-defaults --skip-ssl -BN",
    position_query="SHOW STATUS WHERE variable_name IN "
    "('wsrep_cluster_conf_id', 'wsrep_cluster_state_uuid', 'wsrep_last_committed')",
    auto_failover=True,
    auto_recovery=True,
    gap_seconds=5.0,
)
REPLICATION = Mode(
    name="replication",
    database="orders",
    nodes=("rep1", "rep2", "rep3"),
    port=3316,
    unit="mariadb",
    client="mariadb --no-defaults --skip-ssl -BN",
    position_query="SELECT @@gtid_binlog_pos",
    auto_failover=False,
    auto_recovery=False,
    gap_seconds=30.0,  # assumes that an operator runs `cluster failover` at once
)
GROUP_REPLICATION = Mode(
    name="group_replication",
    database="books",
    nodes=("my1", "my2", "my3"),
    port=3326,
    unit="mysql",
    client="mysql --no-defaults -BN",
    position_query="SELECT @@gtid_executed",
    auto_failover=True,
    auto_recovery=False,
    gap_seconds=9.0,
)
MODES = (GALERA, REPLICATION, GROUP_REPLICATION) if DRILL else (GALERA,)  # eleven nodes take too long in CI
MYSQL_REPLICATION = Mode(  # has its own lab: test_databases_mysql.py
    name="replication (mysql)",
    database="stock",
    nodes=("myr1", "myr2", "myr3"),
    port=3306,
    unit="mysql",
    client="mysql --no-defaults -BN",
    position_query="SELECT @@gtid_executed",
    auto_failover=False,
    auto_recovery=False,
    gap_seconds=30.0,  # assumes that an operator runs `cluster failover` at once
)


@dataclass
class Database:
    """A database of a lab.

    Attributes:
        address: The virtual IP of its load balancers.
        folder: The directory in which the test clients record their writes.
    """

    stack: Stack
    address: str
    folder: Path
    mode: Mode

    def __post_init__(self) -> None:
        """Read the addresses, the password and the certificate authority."""
        workspace = self.stack.workspace  # load it only once, because loading takes a second of processor time
        self.peek = NodeExecutor(self.stack.lab)
        self.addresses = {node: workspace.inventory.host(node).address for node in self.nodes}
        self.live = LiveDatabase(self.mode.database, workspace.topology.databases[self.mode.database], workspace)
        self.read_credentials()

    def read_credentials(self) -> None:
        """Read the password and the certificate authority."""
        secret = f"database_{self.mode.database}.shop"
        self.password = cluster("secrets", "show", secret, "-C", self.stack.folder).out.strip()
        self.ca = self.folder / "root.pem"
        self.ca.write_text(cluster("certs", "authority", "-C", self.stack.folder).out)

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes with data."""
        return self.mode.nodes

    @property
    def port(self) -> int:
        """Return the port for writes on the load balancers."""
        return self.mode.port

    def cli(self, *args: str) -> Done:
        """Run `cluster VERB DATABASE ...`, which must succeed. A verb such as `db fence` has two words."""
        command_length = 2 if args[0] == "db" else 1
        full_args = (*args[:command_length], self.mode.database, *args[command_length:])
        result = cluster(*full_args, "-C", self.stack.folder, timeout=600)
        assert result.code == 0, result
        return result

    def writer(self) -> str:
        """Return the node that gets the writes when a client connects to the write port."""
        with closing(self.connect()) as connection, connection.cursor() as cursor:
            cursor.execute("SELECT @@hostname")
            return str(cursor.fetchone()[0])

    def others(self, node: str) -> tuple[str, ...]:
        """Return all other nodes."""
        return tuple(name for name in self.nodes if name != node)

    def is_ready(self, node: str, path: str = "/read") -> bool:
        """Return whether a node's health check (doorbell) reports that it accepts reads or writes."""
        return self.peek.run(node, ["bash", "-c", self._health_check_command(node, path)]).returncode == 0

    def _health_check_command(self, node: str, path: str) -> str:
        """Return a shell command that succeeds if a node's health check responds with status 200."""
        address = self.addresses[node]
        request = f"printf 'GET {path} HTTP/1.0\\r\\n\\r\\n' >&3; read -t 3 -r line <&3; [[ $line == *' 200 '* ]]"
        return f"exec 3<>/dev/tcp/{address}/9200 && {{ {request}; }}"

    def asked(self, node: str, sql: str) -> str:
        """Run SQL on a node and return the output, which is empty if the server does not respond."""
        return self.peek.run(node, [*self.mode.client.split(), "-e", sql]).stdout

    def invocation_ids(self) -> dict[str, str]:
        """Return the systemd invocation ID of each server. The ID changes with every restart."""
        show = f"systemctl show --value -p InvocationID {self.mode.unit}"
        return {node: self.stack.on(node, show).strip() for node in self.nodes}

    def nodes_in_sync(self) -> bool:
        """Return whether all nodes accept reads and have the same position."""
        with ThreadPoolExecutor() as pool:
            positions = set(pool.map(self._position, self.nodes))
        return len(positions) == 1 and "" not in positions

    def _position(self, node: str) -> str:
        """Return the position of a node, or "" if it accepts no reads."""
        return self.asked(node, self.mode.position_query) if self.is_ready(node) else ""

    def settle(self) -> None:
        """Wait until all nodes have the same position and the status is healthy."""
        wait_for("all database nodes to have the same position", self.nodes_in_sync, SETTLE_SECONDS, every=1)
        self.stack.settle(SETTLE_SECONDS)

    def retry_command(self, *args: object, seconds: float = 180) -> None:
        """Repeat `cluster WORDS` until it succeeds. It can fail at first while a node is still booting."""
        start_time = time.monotonic()
        while (result := cluster(*args, timeout=600)).code != 0:
            assert time.monotonic() - start_time < seconds, result
            time.sleep(1)

    def ensure_healthy(self) -> None:
        """Wait until the database is healthy, and repair it if an earlier fault broke it."""
        try:
            self.settle()
        except AssertionError:
            print(f"{self.mode.name} is not healthy; repairing it")
            self.repair()
            self.settle()

    def repair(self) -> None:
        """Start all nodes, remove all faults, and repair the database."""
        lab, folder = self.stack.lab, self.stack.folder
        for node in self.nodes:
            if lab.exec(node, ["true"]).returncode != 0:
                lab.start(node)
            lab.set_link(node, up=True)
            self.stack.on(node, f"{STOP}; pkill -CONT 'mariadbd|mysqld'; true")
        self.retry_command("up", folder, "--only", "database")
        for node in self.nodes if not self.mode.auto_failover else ():
            if not self.is_ready(node):
                self.retry_command("rejoin", node, "--yes", "-C", folder)

    def rows(self, table: str) -> dict[str, list[Row]]:
        """Return the rows of every node, read on the node itself."""
        rows_by_node = {}
        for node in self.nodes:
            sql = f"SELECT id, writer, sequence FROM shop.{table}"
            text = self.stack.on(node, f"{self.mode.client} -e '{sql}'")
            rows_by_node[node] = [Row(*map(int, line.split())) for line in text.splitlines()]
        return rows_by_node

    @contextmanager
    def ledger(self, pause: float = PAUSE) -> Iterator[tuple[Ledger, str]]:
        """Run test clients (a ledger) that write to a new table. Each waits `pause` seconds between two rows."""
        table = f"ledger_{next(TABLE_NUMBERS)}"
        with closing(self.connect()) as connection:
            create_table(connection, table)
        new_ledger = Ledger(
            self.address, self.port, "shop", self.password, "shop", self.ca, self.folder / table, WRITERS, SEED,
            table=table, pause=pause,
        )  # fmt: skip
        with new_ledger:
            new_ledger.wait_for(min(ROWS, int(100 / pause)), 30)
            yield new_ledger, table

    def write_during_fault(
        self, description: str, fault: Callable[[Ledger], object], *, lagging: bool = False
    ) -> Verdict:
        """Cause a fault while test clients write. Wait until all nodes are in sync again, and return the verdict.

        The verdict is the result of comparing the acknowledged writes with the rows on each node.

        Args:
            lagging: Whether large transactions run at the same time, so that nodes lag.
        """
        self.ensure_healthy()
        with closing(self.connect()) as connection, connection.cursor() as cursor:
            cursor.execute(f"CREATE TABLE IF NOT EXISTS {SAMPLER_TABLE} (id INT PRIMARY KEY, moment DATETIME(6))")
        with ExitStack() as stack:
            sampler = stack.enter_context(WriterSampler(self.live, SAMPLER_TABLE, self.in_container))
            if lagging:
                stack.enter_context(self.batch())
            ledger, table = stack.enter_context(self.ledger())
            fault(ledger)
            ledger.wait_for(ROWS, 90)
        self.settle()
        result = verdict(ledger.records(), self.rows(table), ledger.ended)
        label = description + (", under lag" if lagging else "")
        problems = list(sampler.problems())
        summary = ", ".join([result.summary, *problems])
        print(f"{result.acknowledged} acknowledged, {result.unknown} unknown, {summary} (seed {SEED})")
        report(f"{self.mode.name}, {label}: gap", result.gap, "s")
        assert not problems, summary
        return result

    def in_container(self, host: Host, args: Sequence[str]) -> Sequence[str]:
        """Return the command that runs a program on a node, even if the node has no network."""
        lab = self.stack.lab
        return lab.engine.argv("exec", "-i", f"{lab.name}-{host.name}", *args)

    @contextmanager
    def batch(self) -> Iterator[None]:
        """Write large transactions during the first minutes of the block."""
        with closing(self.connect()) as connection, connection.cursor() as cursor:
            cursor.execute("DROP TABLE IF EXISTS batch")  # may exist from an earlier fault
            cursor.execute("CREATE TABLE batch (id BIGINT AUTO_INCREMENT PRIMARY KEY, text CHAR(200))")
        with Batch(self.connect):
            yield

    def connect(self, reads: bool = False) -> pymysql.Connection:
        """Return an application's connection to the write port, or to the read port if `reads` is true."""
        return connect(self.address, self.port + reads, "shop", self.password, "shop", tls_context(self.ca))
