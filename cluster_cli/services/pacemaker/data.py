"""Declare the data and the work that Pacemaker runs: stores for backups, and the fields that locate them."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.contract.mounts import FILESYSTEM, type_locator
from cluster_cli.contract.stores import Directory, Unsaved
from cluster_cli.services.pacemaker.configuration import FILESYSTEM_AGENT
from cluster_cli.topology.drbd import Drbd
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Resource, ResourceGroup

OTHER_FILES = "the service no longer sees its present files"


def stores(topology: Topology) -> Iterator[Directory | Unsaved]:
    """Yield the file systems, whether they are on DRBD, a LUN, an image or any other device."""
    if not (pacemaker := topology.pacemaker):
        return
    for name, group in pacemaker.groups.items():
        if disk := group.filesystem:
            remote = topology.san if disk.lun else topology.ceph if disk.rbd else None
            yield Directory(
                name=name,
                kind=FILESYSTEM,
                place=("pacemaker", "groups", name, "filesystem"),
                backup=disk.backup,
                nodes=pacemaker.nodes_of(group),
                kept_on=remote.kept_on if remote else None,
                paths=(disk.directory,),
                group=name if name in pacemaker.moving_groups else "",
            )
    for name, resource in pacemaker.resources.items():
        if resource.agent == FILESYSTEM_AGENT:
            yield Unsaved(name, FILESYSTEM, ("pacemaker", "resources", name), "it is no group's `filesystem`")


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the groups, the resources and the resources of DRBD."""
    if not (pacemaker := topology.pacemaker):
        return
    yield Holding("pacemaker", "all its resources stop, and their file systems are unmounted")
    for name, group in pacemaker.groups.items():
        removal = "its resources stop" + (", and its file system is unmounted" if group.filesystem else "")
        yield Holding(f"pacemaker.groups.{name}", removal, tuple(group_locators(group)))
    for name, resource in pacemaker.resources.items():
        yield Holding(f"pacemaker.resources.{name}", "Pacemaker stops it", resource_locators(resource))
    for name, copies in pacemaker.drbd.items():
        removal = "its data, which stays on the disks, is no longer served"
        yield Holding(f"pacemaker.drbd.{name}", removal, drbd_locators(copies))


def group_locators(group: ResourceGroup) -> Iterator[Locator]:
    """Yield the fields of a group whose change hides its files, stops its service, or cuts off its clients."""
    disk = group.filesystem
    source = (f"DRBD {disk.drbd}" if disk.drbd else disk.source) if disk else None
    yield Locator("filesystem", source or "none", OTHER_FILES)
    if disk:
        yield Locator("filesystem.directory", disk.directory, OTHER_FILES)
        yield type_locator("filesystem.type", disk.type)
    addresses, services = (str(group.address),) if group.address else (), (group.service,) if group.service else ()
    yield Locator("address", addresses, "its clients are cut off", "superset")
    yield Locator("service", services, "the present service stops", "superset")


def resource_locators(resource: Resource) -> tuple[Locator, ...]:
    """Return the fields of a resource that are known to locate its work or its files."""
    names = ("device", "directory") if resource.agent == FILESYSTEM_AGENT else ()
    return (
        Locator("agent", resource.agent, "what the present agent runs is stopped"),
        *(Locator(f"params.{name}", str(resource.params.get(name)), OTHER_FILES) for name in names),
    )


def drbd_locators(copies: Drbd) -> tuple[Locator, ...]:
    """Return where the copies of a resource are. One copy must stay, from which DRBD fills the other."""
    places = tuple(f"{node}:{copies.disk_of(node)}" for node in copies.nodes)
    advice = "change one node or disk at a time, and wait for the new copy"
    return (Locator("disk", places, "no copy with the data is left", "overlap", advice=advice),)
