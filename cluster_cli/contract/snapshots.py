"""Snapshots of a service's data. They are backed up and restored like the entries of `backup.files`."""

from cluster_cli.contract.stores import DataStore, Unsaved
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import declared_platform, has_repository


class Snapshots(DataStore):
    """How to back up a service. Any of its nodes can write a snapshot; a restore replaces the data on all nodes.

    Attributes:
        paths: The files and directories that hold the data.
        packages: The neutral names of the packages that a backup node needs for the restore test.
        unused_units: The systemd units from `packages` that must not start on the backup node.
        needs_majority: Whether the service works only if most of its nodes have data. If so, `paths` must be one
            directory, and all nodes must run all `units`.
        after_stop: A shell command that runs on all nodes after the units have stopped.
        after_start: The same after they have started. It returns when the service works.
        version_query: A shell command that prints the version of a node's software. If the nodes print different
            versions, the step `put` gets the environment variable CLUSTER_MIXED_VERSIONS.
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

    program: str
    packages: tuple[str, ...] = ()
    unused_units: tuple[str, ...] = ()
    needs_majority: bool = False
    after_stop: str = ""
    after_start: str = ""
    version_query: str = ""


def unless_untestable(topology: Topology, store: Snapshots, software: str) -> Snapshots | Unsaved:
    """Return a store, or `Unsaved` if it is backed up only by default and a backup node lacks its `software`."""
    nodes = topology.backup.nodes if topology.backup and store.backup is None else ()
    for node in (node for node in nodes if node in topology.nodes):
        if (platform := declared_platform(topology, node)) is None:
            continue
        is_available = platform.supports if has_repository(topology, node) else platform.has
        if not all(map(is_available, store.packages)):
            reason = f"the backup node {node} runs {platform.title}, which has no {software} for restore tests"
            return Unsaved(store.name, store.kind, store.place, reason)
    return store


def snapshots_by_name(topology: Topology) -> dict[str, Snapshots]:
    """Return the snapshots that are backed up."""
    files = topology.backup.files if topology.backup else {}
    return {name: file_set for name, file_set in files.items() if isinstance(file_set, Snapshots)}
