"""A database with backups, and the application that uses it."""

from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import pymysql

from cluster_node.database.connection import connect, create_table, tls_context
from cluster_node.database.ledger import Ledger

from ..conftest import Stack
from .command import cluster
from .data_tier import SEED
from .lean import DRILL

WRITERS = 4


@dataclass
class Shop:
    """The database as its application uses it. `app_node` is the node to which the application connects."""

    stack: Stack
    folder: Path
    nodes: tuple[str, ...] = ("db1", "db2", "db3")
    app_node: str = "db1"
    client: str = "mariadb --no-defaults --skip-ssl -BN"

    def __post_init__(self) -> None:
        """Read the password and the certificate authority."""
        self.password = cluster("secrets", "show", "database_main.shop", "-C", self.stack.folder).out.strip()
        self.ca = self.folder / "root.pem"
        self.ca.write_text(cluster("certs", "authority", "-C", self.stack.folder).out)
        self.address = str(self.stack.workspace.inventory.host(self.app_node).vars["doorbell_address"])

    def connect(self) -> pymysql.Connection:
        """Return a connection with autocommit."""
        return connect(self.address, 3306, "shop", self.password, "shop", tls_context(self.ca), 60.0)

    def execute(self, sql: str) -> None:
        """Run a statement."""
        with closing(self.connect()) as connection, connection.cursor() as cursor:
            cursor.execute(sql)

    def ids_per_node(self, table: str) -> list[set[int]]:
        """Return the ids of a table's rows on each node."""
        command = f"{self.client} -e 'SELECT id FROM shop.{table}'"
        return [set(map(int, self.stack.on(node, command).split())) for node in self.nodes]

    def ledger(self, table: str) -> Ledger:
        """Create a table, and return a ledger for it: a group of writers that record their results."""
        with closing(self.connect()) as connection:
            create_table(connection, table)
        return Ledger(
            self.address, 3306, "shop", self.password, "shop", self.ca, self.folder / table, WRITERS, SEED,
            table=table, pause=0.01 if DRILL else 0.1,
        )  # fmt: skip

    def snapshot(self, table: str, row: str = "id") -> tuple[str, set[int]]:
        """Return a GTID position and the rows of a table at this position.

        Args:
            row: An SQL expression that identifies each row by a number.
        """
        lines = self.stack.on(
            self.app_node,
            'mariadb --no-defaults --skip-ssl -BN -e "START TRANSACTION WITH CONSISTENT SNAPSHOT; '
            "SHOW STATUS LIKE 'binlog_snapshot_%'; "
            f'SELECT {row} FROM shop.{table}"',
        ).splitlines()
        status = dict(line.split("\t") for line in lines[:2])
        file, offset = status["Binlog_snapshot_file"], status["Binlog_snapshot_position"]
        position = self.stack.on(
            self.app_node,
            f"mariadb --no-defaults --skip-ssl -BN -e \"SELECT BINLOG_GTID_POS('{file}', {offset})\"",
        ).strip()
        sql = "SELECT IF(@@wsrep_on, @@wsrep_gtid_domain_id, @@gtid_domain_id)"
        domain = self.stack.on(self.app_node, f"mariadb --no-defaults --skip-ssl -BN -e '{sql}'").strip()
        shared_gtid = next(gtid for gtid in position.split(",") if gtid.startswith(f"{domain}-"))
        return shared_gtid, {int(line) for line in lines[2:]}


@dataclass
class MysqlShop(Shop):
    """A Shop whose database is MySQL."""

    client: str = "mysql --no-defaults -BN"

    def snapshot(self, table: str, row: str = "id") -> tuple[str, set[int]]:
        """Return the set of all GTIDs and the rows of a table at this position."""
        sql = (
            "FLUSH TABLES WITH READ LOCK; START TRANSACTION WITH CONSISTENT SNAPSHOT; "
            f"SELECT @@GLOBAL.gtid_executed; UNLOCK TABLES; SELECT {row} FROM shop.{table}"
        )
        lines = self.stack.on(self.app_node, f'{self.client} -e "{sql}"').splitlines()
        return lines[0].replace("\\n", ""), {int(line) for line in lines[1:]}
