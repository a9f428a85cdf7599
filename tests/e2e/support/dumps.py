"""Checks that dumps made under load are consistent and complete, and give every node the same rows when loaded."""

import gzip
import os
import stat
import subprocess
from pathlib import Path

from cluster_node.drill.verdict import OK, UNKNOWN

from .backup_lab import Backups
from .backup_shop import Shop
from .command import CLUSTER, wait_for

PATIENCE = 180  # seconds
SLOW = "0.01"  # megabytes per second, so that no dump finishes within a test
AT_WORK = "pgrep -x mariadb-dump || pgrep -x mysqldump || true"


def check_consistent_dump(shop: Shop, backups: Backups, rows: int, folder: Path) -> None:
    """Dump during writes, compare the dump with a restore to its position, load it, and compare all nodes."""
    with shop.ledger("dumped") as ledger:
        ledger.wait_for(rows, PATIENCE)
        before = {each.number for each in ledger.records() if each.kind == OK}
        done = backups.verb("backup", "dump", "main", "--into", str(folder), "-o", "json").json
        ledger.wait_for(rows, PATIENCE)
    acknowledged = {each.number for each in ledger.records() if each.kind == OK}
    unknown = {each.number for each in ledger.records() if each.kind == UNKNOWN}
    file = Path(done["file"])
    assert list(folder.iterdir()) == [file]
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert len(gzip.decompress(file.read_bytes())) == done["sql_bytes"]
    assert done["schemas"] == ["shop"]
    assert done["node"] != shop.app_node, "the dump was taken from the node that applications use"
    backups.verb("restore", "main", "--to", "scratch", "--at", shared(shop, done["position"]))
    there = {int(line) for line in backups.restored("SELECT id FROM shop.dumped").splitlines()}
    backups.verb("restore", "main", "--to", "scratch", "--discard")
    assert before <= there <= acknowledged | unknown
    assert acknowledged - there, "no row was acknowledged after the position of the dump"
    load_dump(done["load"])
    wait_for(
        "all nodes to have the rows of the loaded dump",
        lambda: shop.everywhere("dumped") == [there] * len(shop.nodes),
        PATIENCE,
        every=1,
    )
    print(
        f"{len(there)} of {len(acknowledged)} rows at {done['position']}, {done['seconds']} s from {done['node']}"
    )


def shared(shop: Shop, position: str) -> str:
    """Return the part of a position that all nodes share. In Galera, each node also has its own GTID domain."""
    if ":" in position:
        return position
    domain = shop.stack.on(
        shop.app_node, "mariadb --no-defaults --skip-ssl -BN -e 'SELECT @@wsrep_gtid_domain_id'"
    ).strip()
    return next(each for each in position.split(",") if each.startswith(f"{domain}-"))


def load_dump(line: str) -> None:
    """Run the command that `cluster backup dump` prints for loading the dump."""
    path = f"{CLUSTER.parent}:{os.environ['PATH']}"
    done = subprocess.run(
        ["sh", "-c", line], capture_output=True, text=True, cwd="/", env={**os.environ, "PATH": path}, check=False
    )
    assert (done.returncode, done.stderr) == (0, ""), done


def check_table_dump(shop: Shop, backups: Backups, folder: Path) -> None:
    """Dump one table from a chosen node, and load it into another schema."""
    file = folder / "table.sql.gz"
    words = ("backup", "dump", "main", "--table", "shop.dumped", "--into", str(file), "-n", shop.nodes[1])
    done = backups.verb(*words, "-o", "json").json
    assert (done["node"], done["file"], done["tables"]) == (shop.nodes[1], str(file), ["shop.dumped"])
    admin = f"{shop.client} -e 'CREATE SCHEMA elsewhere'"
    shop.stack.on(shop.app_node, admin)
    assert "USE `shop`" in done["load"]
    load_dump(done["load"].replace("USE `shop`", "USE `elsewhere`"))
    ids = f"{shop.client} -e 'SELECT id FROM {{}}.dumped ORDER BY id'"
    assert shop.stack.on(shop.app_node, ids.format("elsewhere")) == shop.stack.on(
        shop.app_node, ids.format("shop")
    )
    shop.stack.on(shop.app_node, f"{shop.client} -e 'DROP SCHEMA elsewhere'")
    assert "already exists" in backups.verb(*words, code=2).err


def check_killed_dump(backups: Backups, folder: Path, nodes: tuple[str, ...]) -> None:
    """Kill a dump, and check that only a `.part` file remains and that no node keeps dumping."""
    backups.killed("dump", "backup", "dump", "main", "--into", str(folder), "--max-rate", SLOW, after=2.0)
    assert [path.suffix for path in folder.iterdir()] == [".part"]
    wait_for(
        "the nodes to stop dumping",
        lambda: not any(backups.stack.on(node, AT_WORK).strip() for node in nodes),
        PATIENCE,
        every=1,
    )
