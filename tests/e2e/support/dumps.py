"""Checks of SQL dumps that are made while clients write.

A dump must be consistent and complete. After it is imported, every node must have the same rows.
"""

import gzip
import os
import stat
import subprocess
from pathlib import Path

from cluster_node.drill.verdict import OK, UNKNOWN

from .backup_lab import Backups
from .backup_shop import Shop
from .command import CLUSTER, wait_for

TIMEOUT = 180  # seconds
SLOW_RATE = "0.01"  # megabytes per second, so that no dump finishes within a test
FIND_DUMP_PROCESS = "pgrep -x mariadb-dump || pgrep -x mysqldump || true"


def check_consistent_dump(shop: Shop, backups: Backups, rows: int, folder: Path) -> None:
    """Check that a dump that is made during writes has exactly the rows at the position that it reports.

    The expected rows come from restoring a backup to that position. After the dump is loaded, every node must have
    exactly those rows.
    """
    with shop.ledger("dumped") as ledger:
        ledger.wait_for(rows, TIMEOUT)
        before = {record.number for record in ledger.records() if record.kind == OK}
        result = backups.cli("backup", "dump", "main", "--into", str(folder), "-o", "json").json
        ledger.wait_for(rows, TIMEOUT)
    acknowledged = {record.number for record in ledger.records() if record.kind == OK}
    unknown = {record.number for record in ledger.records() if record.kind == UNKNOWN}
    file = Path(result["file"])
    assert list(folder.iterdir()) == [file]
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert len(gzip.decompress(file.read_bytes())) == result["sql_bytes"]
    assert result["schemas"] == ["shop"]
    assert result["node"] != shop.app_node, "the dump was taken from the node that applications use"
    backups.cli("restore", "main", "--to", "scratch", "--at", shared_position(shop, result["position"]))
    restored_ids = {int(line) for line in backups.query_scratch("SELECT id FROM shop.dumped").splitlines()}
    backups.cli("restore", "main", "--to", "scratch", "--discard")
    assert before <= restored_ids <= acknowledged | unknown
    assert acknowledged - restored_ids, "no row was acknowledged after the position of the dump"
    load_dump(result["load"])
    wait_for(
        "all nodes to have the rows of the loaded dump",
        lambda: shop.ids_per_node("dumped") == [restored_ids] * len(shop.nodes),
        TIMEOUT,
        every=1,
    )
    print(
        f"{len(restored_ids)} of {len(acknowledged)} rows at {result['position']}, "
        f"{result['seconds']} s from {result['node']}"
    )


def shared_position(shop: Shop, position: str) -> str:
    """Return the part of a position that all nodes share. In Galera, each node also has its own GTID domain."""
    if ":" in position:
        return position
    domain = shop.stack.on(
        shop.app_node, "mariadb --no-defaults --skip-ssl -BN -e 'SELECT @@wsrep_gtid_domain_id'"
    ).strip()
    return next(gtid for gtid in position.split(",") if gtid.startswith(f"{domain}-"))


def load_dump(command: str) -> None:
    """Run the command that `cluster backup dump` prints for loading the dump."""
    path = f"{CLUSTER.parent}:{os.environ['PATH']}"
    result = subprocess.run(
        ["sh", "-c", command],
        capture_output=True,
        text=True,
        cwd="/",
        env={**os.environ, "PATH": path},
        check=False,
    )
    assert (result.returncode, result.stderr) == (0, ""), result


def check_table_dump(shop: Shop, backups: Backups, folder: Path) -> None:
    """Dump one table from a chosen node, and load it into another schema."""
    file = folder / "table.sql.gz"
    args = ("backup", "dump", "main", "--table", "shop.dumped", "--into", str(file), "-n", shop.nodes[1])
    result = backups.cli(*args, "-o", "json").json
    assert (result["node"], result["file"], result["tables"]) == (shop.nodes[1], str(file), ["shop.dumped"])
    create_schema = f"{shop.client} -e 'CREATE SCHEMA elsewhere'"
    shop.stack.on(shop.app_node, create_schema)
    assert "USE `shop`" in result["load"]
    load_dump(result["load"].replace("USE `shop`", "USE `elsewhere`"))
    select_ids = f"{shop.client} -e 'SELECT id FROM {{}}.dumped ORDER BY id'"
    assert shop.stack.on(shop.app_node, select_ids.format("elsewhere")) == shop.stack.on(
        shop.app_node, select_ids.format("shop")
    )
    shop.stack.on(shop.app_node, f"{shop.client} -e 'DROP SCHEMA elsewhere'")
    assert "already exists" in backups.cli(*args, code=2).err


def check_killed_dump(backups: Backups, folder: Path, nodes: tuple[str, ...]) -> None:
    """Kill a dump, and check that only a `.part` file remains and that no node keeps dumping."""
    backups.run_and_kill(
        "dump", "backup", "dump", "main", "--into", str(folder), "--max-rate", SLOW_RATE, after=2.0
    )
    assert [path.suffix for path in folder.iterdir()] == [".part"]
    wait_for(
        "the nodes to stop dumping",
        lambda: not any(backups.stack.on(node, FIND_DUMP_PROCESS).strip() for node in nodes),
        TIMEOUT,
        every=1,
    )
