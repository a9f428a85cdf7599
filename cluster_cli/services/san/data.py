"""Declare the data on the LUNs: stores for backups, and the fields that locate it."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.contract.mounts import mounted_store, type_locator
from cluster_cli.contract.stores import Directory, Unsaved
from cluster_cli.services.san.rules import owners_of
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.san import Lun

COPY = "add a second LUN, and copy the files"


def stores(topology: Topology) -> Iterator[Directory | Unsaved]:
    """Yield the LUNs. Pacemaker declares those that its groups mount, and sbd's has no data."""
    san = topology.san
    for name, lun in san.luns.items() if san else ():
        place = ("san", "luns", name)
        if lun.mount:
            store = mounted_store(name, (*place, "mount"), lun.mount.node, lun.mount.directory, lun.mount)
            yield store.model_copy(update={"kept_on": san and san.kept_on})
        elif san and not owners_of(topology, san, name):
            yield Unsaved(name, "LUN", place, "no node or group mounts it")


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the target and each LUN."""
    if not (san := topology.san):
        return
    target = Locator("target", san.target.node if san.target else "an array", "the present LUNs are left behind")
    yield Holding("san", "the files on its LUNs are no longer backed up", (target,))
    for name, lun in san.luns.items():
        removal = "its data stays on the target, where no node reaches it"
        yield Holding(f"san.luns.{name}", removal, tuple(locators(lun)))


def locators(lun: Lun) -> Iterator[Locator]:
    """Yield the fields of a LUN whose change hides its files. The precheck keeps a mount on its node."""
    if lun.size:
        effect = "the target would have to resize the LUN, which it cannot"
        yield Locator("size", mebibytes(lun.size), effect, refused=True, advice=COPY, shown=lun.size)
    if lun.wwid:
        yield Locator(
            "wwid", lun.wwid, "its users see another LUN, which is formatted if it is empty", advice=COPY
        )
    if lun.mount:
        yield Locator("mount.directory", lun.mount.directory, "programs no longer find the files in the old one")
        yield type_locator("mount.type", lun.mount.type)
