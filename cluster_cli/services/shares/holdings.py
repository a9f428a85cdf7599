"""Declare the fields that name and locate the files of shares, with either engine."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.topology.model import Topology
from cluster_cli.topology.shares import BRICKS_DIRECTORY, Share

SECOND_SHARE = "add a second share, and copy the files to it"


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield each share."""
    for name, share in topology.shares.items():
        place = f"in {BRICKS_DIRECTORY}/{name} on its nodes" if share.nodes else "in Ceph"
        removal = f"clients no longer see its files, which stay {place}"
        yield Holding(f"shares.{name}", removal, tuple(locators(share)))


def locators(share: Share) -> Iterator[Locator]:
    """Yield the fields of a share whose change hides its files."""
    yield Locator("engine", share.engine, "the share starts empty", advice=SECOND_SHARE)
    if share.nodes:
        advice = "replace one node at a time"
        yield Locator("nodes", share.nodes, "the share can start empty", "overlap", advice=advice)
        replicas = "a node" if share.arbiter else "none"
        effect = "GlusterFS would need another number of replicas"
        yield Locator("arbiter", replicas, effect, refused=True, advice=SECOND_SHARE)
    if share.mount:
        yield Locator("mount.path", share.mount.path, "programs that use the old path no longer find the files")
    if share.second_site:
        yield Locator("second_site.of", share.second_site.of, "the files of another share replace its own")
