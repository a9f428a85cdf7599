"""Find the backed-up files that are in the file system of a Pacemaker group, and so on only one node at a time."""

from pathlib import PurePosixPath

from cluster_cli.topology.backup import FileSet
from cluster_cli.topology.model import Topology


def owning_group(topology: Topology, file_set: FileSet) -> tuple[str, str] | None:
    """Return the group that mounts a path of a file set on one of its nodes, and the mount point."""
    if not (pacemaker := topology.pacemaker):
        return None
    for name, group in pacemaker.moving_groups.items():
        if (disk := group.filesystem) and {*file_set.nodes} & {*pacemaker.nodes_of(group)}:  # noqa: SIM102
            if any(PurePosixPath(path).is_relative_to(disk.directory) for path in file_set.paths):
                return name, disk.directory
    return None
