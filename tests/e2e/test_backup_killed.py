"""A restore of a Galera cluster or of one node is killed in each stage, and then finished or undone."""

from collections.abc import Iterator

import pytest

from .conftest import Stack, running_lab
from .support.backup_killed import check_killed_node_restore, check_killed_restore
from .support.backup_lab import Backups
from .support.backup_shop import Shop
from .support.command import wait_for
from .support.data_tier import only_in_drills
from .support.lean import without_hardening

pytestmark = only_in_drills

TOPOLOGY = """
name: e2e-backup-killed
provider: podman
network: {subnet: 10.89.216.0/24}
nodes:
  db[1:3]: {}
  bak1: {}
databases:
  main:
    nodes: [db1, db2, db3]
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
backup:
  nodes: [bak1]
  schedule: {binlogs: 10s, jitter: 0s}
"""


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("killed"), without_hardening(TOPOLOGY), "--no-verify") as stack:
        yield stack


@pytest.fixture(scope="module")
def backups(lab: Stack) -> Backups:
    backups = Backups(lab)
    wait_for("the first full backup", lambda: backups.ids("full"), 180, every=1)
    return backups


@pytest.fixture(scope="module")
def shop(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> Shop:
    return Shop(lab, tmp_path_factory.mktemp("shop"), ("db1", "db2", "db3"))


@pytest.mark.parametrize(
    ("stage", "after", "way"),
    [
        ("restore", 3.0, "again"),
        ("restore", 8.0, "undo"),
        ("exchange", 0.2, "undo"),
        ("exchange", 1.5, "undo"),
        ("start", 0.5, "again"),
        ("start", 3.0, "undo"),
        ("start", 6.0, "again"),
    ],
)
def test_a_killed_restore_of_a_node_is_finished_or_undone(
    shop: Shop, backups: Backups, stage: str, after: float, way: str
) -> None:
    """The restore is repeated or undone. Writes continue, and every node has all rows."""
    check_killed_node_restore(shop, backups, stage, after, way)


@pytest.mark.parametrize(
    ("stage", "after", "way"),
    [
        ("restore", 1.0, "again"),
        ("restore", 6.0, "again"),
        ("fence", 0.5, "undo"),
        ("fence", 1.0, "again"),
        ("exchange", 0.5, "undo"),
        ("exchange", 3.5, "undo"),
        ("start", 1.0, "again"),
        ("start", 5.0, "undo"),
        ("start", 8.0, "again"),
        ("open", 0.2, "again"),
        ("fill", 1.0, "undo"),
        ("fill", 8.0, "again"),
        ("fill", 16.0, "undo"),
    ],
)
def test_a_killed_restore_is_finished_or_undone(
    shop: Shop, backups: Backups, stage: str, after: float, way: str
) -> None:
    """After a repeated restore, the nodes have the restored rows. After an undo, they have the previous rows."""
    check_killed_restore(shop, backups, stage, after, way)
