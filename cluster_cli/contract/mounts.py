"""What a service needs to mount block devices with the role `mounts`. roles/mounts/README.md has an example."""

from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import Any
from uuid import NAMESPACE_URL, uuid5

from cluster_cli.contract.holdings import Locator
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.stores import Directory
from cluster_cli.topology.model import Topology
from cluster_cli.topology.mounts import FilesystemSettings
from cluster_cli.topology.problems import FieldPath, Problem

FILESYSTEM = "file system"  # the kind of these stores
UNIT_SUFFIXES = (".service", ".socket", ".timer", ".path", ".target")
JOBS = {"backup": ("cluster-backup@",)}  # units that use a role's data, but do not always run
SYSTEM_TREES = ("/bin", "/boot", "/dev", "/etc", "/lib", "/proc", "/run", "/sbin", "/sys", "/usr")
SYSTEM_FOLDERS = ("/root", "/tmp", "/var", "/var/lib", "/var/lib/cluster", "/var/log")  # noqa: S108


def filesystem_uuid(topology: Topology, *names: str) -> str:
    """Return the UUID by which a file system is known as this cluster's. `names` tell it from the others."""
    return str(uuid5(NAMESPACE_URL, "/".join(("cluster:", topology.name, *names))))


def overlap(first: str, second: str) -> bool:
    """Return whether two directories are the same, or one lies in the other."""
    return PurePosixPath(first).is_relative_to(second) or PurePosixPath(second).is_relative_to(first)


def data_folders(topology: Topology, service: Service, node: str) -> list[str]:
    """Return the directories in which a service keeps data on a node."""
    chosen = [topology.backup.store_of(node).path] if service.name == "backup" and topology.backup else []
    return [*service.data_folders, *chosen]


def roles_with_data(cluster: Cluster, node: str, directory: str) -> Iterator[Role]:
    """Yield the roles of a node whose data would lie on a file system at this mount point."""
    for service in cluster.services:
        if any(overlap(directory, folder) for folder in data_folders(cluster.topology, service, node)):
            yield from (role for role in service.on_node(cluster, node) if role.name not in service.without_data)


def mount_row(
    cluster: Cluster, node: str, device: str, directory: str, settings: FilesystemSettings, uuid: str
) -> dict[str, Any]:
    """Return an item of the variable `mounts_filesystems`. `uuid` applies unless the user has set one."""
    roles = roles_with_data(cluster, node, directory)
    units = [*(unit for role in roles for unit in (*role.units, *JOBS.get(role.name, ()))), *settings.units]
    return {
        "device": device,
        "directory": directory,
        "type": settings.type,
        "uuid": settings.uuid or uuid,
        "options": settings.options or "",
        "units": sorted({unit if unit.endswith(UNIT_SUFFIXES) else f"{unit}.service" for unit in units}),
    }


def mounted_store(
    name: str, place: FieldPath, node: str, directory: str, settings: FilesystemSettings
) -> Directory:
    """Return the store of a file system that one node mounts."""
    return Directory(
        name=name,
        kind=FILESYSTEM,
        place=place,
        backup=settings.backup,
        nodes=(node,),
        paths=(directory,),
        units=settings.units,
    )


def type_locator(field: str, kind: str) -> Locator:
    """Return the locator for the type of a file system."""
    advice = "to change the type, add a second file system, and copy the files"
    return Locator(field, kind, "the present file system cannot be mounted", advice=advice)


def mount_point_problems(path: FieldPath, directory: str) -> Iterator[Problem]:
    """Report a directory that the operating system needs before `cluster` could mount it."""
    if directory in SYSTEM_FOLDERS or any(overlap(directory, tree) for tree in SYSTEM_TREES):
        hint = "use the directory of one service, such as /var/lib/mysql"
        yield Problem(path, f"{directory} belongs to the operating system", hint)
