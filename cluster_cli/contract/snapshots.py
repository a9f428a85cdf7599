"""Snapshots of a service's data. They are backed up and restored like the entries of `backup.files`."""

from collections.abc import Iterable

from cluster_cli.topology.backup import FileSet
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath


class Snapshots(FileSet):
    """How to back up a service. Any of its nodes can write a snapshot; a restore replaces the data on all nodes.

    Attributes:
        name: The name of the backup, as in `cluster restore NAME`. It must differ from the names of all databases.
        place: The path of the service's entry in the topology, for example ("caches", "sessions").
        paths: The files and directories that hold the data.
        units: The systemd units to stop during a restore, in this order.
        packages: The neutral names of the packages that a backup node needs for the restore test.
        unused_units: The systemd units from `packages` that must not start on the backup node.
        needs_majority: Whether the service works only if most of its nodes have data. If so, `paths` must be one
            directory, and all nodes must run all `units`.
        unit_seconds: The time limit to stop or start a unit. A server saves or loads its data then.
        after_stop: A shell command that runs on all nodes after the units have stopped.
        after_start: The same after they have started. It returns when the service works.
        version_query: A shell command that prints the version of a node's software. If the nodes print different
            versions, the step `put` gets the environment variable CLUSTER_MIXED_VERSIONS.
        restore_warning: What a restore means for the service, for the question before it.
        restore_note: What the user must do after a restore.
        finished_by: For the rebuild of a lost cluster: the stage that only prepares the nodes while the variable
            `cluster_restore_follows` is set, and runs again after the restore.
        program: A module of `cluster_node` that implements the steps below.

    The program implements these steps:

      count                  On a node of the service: print how many entries the service has.
      write DIRECTORY        On a node of the service: write a snapshot to the empty DIRECTORY, together with the
                             values that the restore test compares.
      prove DIRECTORY        On a backup node: run the restore test. Start a temporary server from the snapshot,
                             compare the values, and print {"entries": number in the snapshot, "compared": number}.
      put DIRECTORY TARGET   On a node of the service: create new `paths` below TARGET from the snapshot.

    A step that fails exits with a non-zero code, and its last line on stderr gives the reason. `write` can read
    all files, but has no other privilege. `prove` runs as an unprivileged account.
    """

    name: str
    place: FieldPath
    program: str
    units: tuple[str, ...]
    packages: tuple[str, ...] = ()
    unused_units: tuple[str, ...] = ()
    needs_majority: bool = False
    unit_seconds: int = 900
    after_stop: str = ""
    after_start: str = ""
    version_query: str = ""
    restore_warning: str = ""
    restore_note: str = ""
    finished_by: str = ""


def with_snapshots(topology: Topology, declared: Iterable[Snapshots]) -> Topology:
    """Return a copy of the topology in which these snapshots are added to `backup.files`."""
    assert topology.backup
    snapshots = {snapshot.name: without_unknown_nodes(topology, snapshot) for snapshot in declared}
    files = {**topology.backup.files, **{name: snapshot for name, snapshot in snapshots.items() if snapshot.nodes}}
    return topology.model_copy(update={"backup": topology.backup.model_copy(update={"files": files})})


def without_unknown_nodes(topology: Topology, snapshots: Snapshots) -> Snapshots:
    """Return a copy of `snapshots` without the nodes that are not in the topology. Validation reports those."""
    nodes = tuple(node for node in dict.fromkeys(snapshots.nodes) if node in topology.nodes)
    return snapshots.model_copy(update={"nodes": nodes})


def snapshots_by_name(topology: Topology) -> dict[str, Snapshots]:
    """Return the snapshots that are backed up."""
    files = topology.backup.files if topology.backup else {}
    return {name: file_set for name, file_set in files.items() if isinstance(file_set, Snapshots)}
