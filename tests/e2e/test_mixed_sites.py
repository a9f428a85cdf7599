"""Each of two sites accepts writes for one database, and has a replica of the other site's database.

`make drill` runs this module.
"""

from collections.abc import Iterator

import pytest

from .conftest import Stack, running_lab
from .support.command import cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

TOPOLOGY = """
name: e2e-mixed-sites
provider: podman
network: {subnet: 10.89.165.0/24}
nodes:
  east[1:4]: {site: east}
  west[1:4]: {site: west}
  witness1: {site: north}
databases:
  shop: {mode: replication, nodes: [east1, east2], schemas: [shop]}
  stock: {mode: replication, nodes: [west3, west4], schemas: [stock]}
"""
SECOND_SITES = """\
  shop-west: {second_site: {of: shop, witness: witness1}, nodes: [west1, west2]}
  stock-east: {second_site: {of: stock, witness: witness1}, nodes: [east3, east4]}
"""


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("mixed-sites"), TOPOLOGY, "--no-verify") as stack:
        yield stack


def run(lab, *args):
    done = cluster(*args, "-C", lab.folder, timeout=1200)
    assert done.code == 0, done
    return done


def apply(lab, text, *options):
    (lab.folder / "topology.yml").write_text(text)
    done = cluster("up", lab.folder, "--yes", *options, timeout=1200)
    assert done.code == 0, done


def active_databases(lab):
    return {row["active"] for row in lab.status()["sites"].values() if row["writable"] == [row["active"]]}


def test_running_databases_get_second_sites_and_move_alone_or_together(lab):
    lab.on(
        "east1", "mariadb -e 'CREATE TABLE shop.orders (id INT PRIMARY KEY); INSERT INTO shop.orders VALUES (7)'"
    )
    apply(lab, TOPOLOGY + SECOND_SITES)
    assert active_databases(lab) == {"shop", "stock"}
    assert lab.on("west2", "mariadb -BNe 'SELECT id FROM shop.orders'").split() == ["7"]
    run(lab, "site", "switch", "west")
    assert active_databases(lab) == {"shop-west", "stock"}
    lab.settle()
    run(lab, "site", "switch", "shop")
    assert active_databases(lab) == {"shop", "stock"}


def test_the_second_sites_can_be_removed(lab):
    apply(lab, TOPOLOGY, "--no-verify", "--accept-loss", "databases")
    for node in ("west1", "west2", "east3", "east4"):
        lab.on(node, "systemctl disable --now mariadb cluster-doorbell")
    apply(lab, TOPOLOGY)
    run(lab, "switchover", "shop")
    assert all(row["writable"] for row in lab.status()["databases"].values())
