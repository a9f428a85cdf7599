"""Decide which stores are backed up, and under which names."""

from collections.abc import Iterator, Sequence
from pathlib import PurePosixPath

from pydantic import Field, SkipValidation

from cluster_cli.contract.stores import DataStore, Directory, Unsaved
from cluster_cli.topology.backup import OWN_FILES, Backup, FileSet
from cluster_cli.topology.model import Topology
from cluster_cli.topology.moving_files import owning_group

Declared = Sequence[DataStore | Unsaved]


class CompleteBackup(Backup):
    """The section `backup` of a complete topology, which also knows the stores that are not among its `files`."""

    declared: SkipValidation[Declared] = Field(default=(), exclude=True)


def all_stores(topology: Topology) -> Declared:
    """Return the stores of all services, as they are declared; none if there is no section `backup`."""
    return topology.backup.declared if isinstance(topology.backup, CompleteBackup) else ()


def with_stores(topology: Topology, declared: Declared) -> Topology:
    """Return a copy of the topology in which the stores that are backed up are added to `backup.files`."""
    assert topology.backup
    stores = [with_known_nodes(topology, store) for store in declared if isinstance(store, DataStore)]
    wanted = [store for store in stores if store.nodes and store.backup is not False]
    named = with_unique_names(topology, [store for store in wanted if not covering_set(topology, store)])
    files = {**topology.backup.files, **{store.name: store for store in named}}
    fields = {**dict(topology.backup), "files": files, "declared": declared}
    backup = CompleteBackup.model_construct(topology.backup.model_fields_set, **fields)
    return topology.model_copy(update={"backup": backup})


def with_known_nodes(topology: Topology, store: DataStore) -> DataStore:
    """Return a copy of a store without the nodes that are not in the topology. Validation reports those.

    A backup node that mounts a share does not read it, if another node can.
    """
    nodes = tuple(node for node in dict.fromkeys(store.nodes) if node in topology.nodes)
    if isinstance(store, Directory) and store.shared and not store.group and topology.backup:
        nodes = tuple(node for node in nodes if node not in topology.backup.nodes) or nodes
    return store.model_copy(update={"nodes": nodes})


def with_unique_names(topology: Topology, stores: Sequence[DataStore]) -> Iterator[DataStore]:
    """Yield the stores, renamed where their names are taken. Those with `backup: true` choose first."""
    assert topology.backup
    taken, names = {OWN_FILES, *topology.databases, *topology.backup.files}, {}
    for i, store in sorted(enumerate(stores), key=lambda item: not item[1].backup):
        name = store.name
        while name in taken:
            name += f"-{store.kind.lower().replace(' ', '-')}"
        taken.add(name)
        names[i] = name
    return (store.model_copy(update={"name": names[i]}) for i, store in enumerate(stores))


def covering_set(topology: Topology, store: DataStore) -> str:
    """Return the name of the user's file set that has all of a directory; empty if there is none."""
    if not isinstance(store, Directory):
        return ""
    path, nodes = store.paths[0], {*store.nodes}
    for name, files in user_file_sets(topology).items():
        on_nodes = nodes & {*files.nodes} if store.shared else nodes <= {*files.nodes}
        above = not store.mounted and any(map(PurePosixPath(path).is_relative_to, files.paths))
        if on_nodes and (above or {path, f"{path}/*"} & {*files.paths}):
            return name
    return ""


def file_sets(topology: Topology) -> dict[str, FileSet]:
    """Return the user's file sets and the stores that are backed up, by name."""
    return topology.backup.files if topology.backup else {}


def user_file_sets(topology: Topology) -> dict[str, FileSet]:
    """Return the file sets that the user defined in the section `backup`, by name."""
    return {name: files for name, files in file_sets(topology).items() if not isinstance(files, DataStore)}


def stores_by_name(topology: Topology) -> dict[str, DataStore]:
    """Return the services' stores that are backed up."""
    return {name: files for name, files in file_sets(topology).items() if isinstance(files, DataStore)}


def shared_mount(topology: Topology, files: FileSet) -> tuple[str, str]:
    """Return the file system that has all of a set's files, if its nodes share it or pass it on.

    The result is the mount point and the Pacemaker group that moves it. Each is empty if there is none.
    """
    if isinstance(files, DataStore):
        return (files.paths[0], files.group) if isinstance(files, Directory) and files.mounted else ("", "")
    if owner := owning_group(topology, files):
        return owner[1], owner[0]
    for store in all_stores(topology):
        if isinstance(store, Directory) and store.mounted and store.shared and {*files.nodes} <= {*store.nodes}:  # noqa: SIM102
            if all(PurePosixPath(path).is_relative_to(store.paths[0]) for path in files.paths):
                return store.paths[0], store.group
    return "", ""


def has_one_copy(topology: Topology, files: FileSet) -> bool:
    """Return whether the backup from one of a set's nodes has all of its data."""
    if isinstance(files, DataStore):
        return not isinstance(files, Directory) or files.shared
    return bool(shared_mount(topology, files)[0])
