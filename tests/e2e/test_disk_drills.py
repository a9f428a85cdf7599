"""`cluster drill` with full disks.

`cluster drill` refuses to fill a disk in a lab. So the tests declare their nodes as existing machines, and give
them small tmpfs disks. No other test checks how these drills affect clients. The module takes about ten minutes,
so only `make drill` runs it.
"""

from collections.abc import Iterator

import pytest
import yaml

from .conftest import Stack
from .support import machines
from .support.backup_lab import Backups
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill

pytestmark = only_in_drills

SERVICES = """
load_balancers:
  edge:
    nodes: [bak1, lb1]
    virtual_ips: [{address: 10.89.181.100}]
databases:
  main:
    nodes: [db1, db2, db3]
    through: edge
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
logs: {nodes: [bak1]}
backup: {nodes: [bak1], store: {path: /srv/copies}}
"""
# Each directory that a drill fills must be a mount point. Otherwise, the drill would fill the disk of the host.
DISKS = {
    "db1": ("/var/lib/mysql", "/var/lib/private/cluster-log-sender"),
    "db2": ("/var/lib/mysql",),
    "db3": ("/var/lib/mysql",),
    "bak1": ("/srv/copies", "/var/log/cluster"),
    "lb1": (),
}
MOUNT = "mkdir -p -m 700 /var/lib/private && mkdir -p {0} && mount -t tmpfs -o size=1g,mode=755 none {0}"


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    folder = tmp_path_factory.mktemp("disks")
    with machines.running(
        "e2e-disks", "10.89.181.0/24", dict.fromkeys(DISKS, "bookworm"), folder / "key"
    ) as hosts:
        for node, paths in DISKS.items():
            for path in paths:
                mounted = hosts.run(node, MOUNT.format(path))
                assert mounted.returncode == 0, mounted
        (folder / "topology.yml").write_text(yaml.safe_dump(hosts.topology(), sort_keys=False) + SERVICES)
        done = cluster("up", folder, "--yes", "-o", "json", timeout=1200)
        assert done.code == 0, done
        stack = Stack(folder, done)
        wait_for("a full backup", lambda: Backups(stack).ids("full"), 300, every=2)
        yield stack


@pytest.mark.parametrize("target", ["database/main", "backup/main", "logs/receivers", "logs/sender"])
def test_a_full_disk_meets_the_objectives(shop: Stack, target: str) -> None:
    shop.settle()
    assert_drills_passed(drill(shop, f"{target}/disk-full", "--force", "--yes"))
