"""Collect the stores of all services, and find those that have no backup."""

from collections.abc import Iterator

from cluster_cli.contract.backed_up import covering_set
from cluster_cli.contract.service import Service
from cluster_cli.contract.stores import DataStore, Directory, Unsaved
from cluster_cli.services import SERVICES
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.database_copies import backed_up_databases
from cluster_cli.topology.model import Topology
from cluster_node.backup_files.patterns import is_excluded

NO_SECTION = "the topology has no section `backup`"


@cached_per_topology
def declared_stores(topology: Topology) -> tuple[DataStore | Unsaved, ...]:
    """Return the stores of all services. Data that has a backup of its own is part of no directory."""
    stores: list[DataStore | Unsaved] = []
    for service in SERVICES:
        for store in service.stores(topology):
            stores += own_part(topology, service, store) if isinstance(store, Directory) else [store]
    return tuple(stores)


def own_part(topology: Topology, owner: Service, store: Directory) -> list[Directory]:
    """Return a directory without the repositories and the other services' data in it; nothing if that is all.

    A file system can hold a database, for example. A copy of those files could not be restored.
    """
    path, folders = store.paths[0], list(repositories_on(topology, store))
    for service in SERVICES:
        near = [folder for folder in service.backed_up if is_excluded(path, [folder]) or is_below(folder, path)]
        near += [folder for folder in service.not_backed_up if is_excluded(path, [folder])]  # its decision counts
        if near and service is not owner and nodes_of(topology, service) & {*store.nodes}:
            folders += near
    if is_excluded(path, folders):
        return []
    below = (folder for folder in folders if is_below(folder, path))
    return [store.model_copy(update={"exclude": (*store.exclude, *below)})]


def is_below(path: str, directory: str) -> bool:
    """Return whether a path is inside a directory."""
    return path.startswith(f"{directory}/")


def repositories_on(topology: Topology, store: Directory) -> Iterator[str]:
    """Yield the paths of the repositories on a store's nodes."""
    for node in topology.backup.nodes if topology.backup else ():
        if topology.backup and node in store.nodes and (place := topology.backup.store_of(node)).s3 is None:
            yield place.path


def nodes_of(topology: Topology, service: Service) -> set[str]:
    """Return the nodes that run a service. Unlike its roles, these are also known in an invalid topology."""
    members = (node for group in service.members(topology) for node in group.nodes)
    return {*members, *(listener.node for listener in service.listeners(topology))}


def unsaved_stores(topology: Topology) -> Iterator[Unsaved]:
    """Yield the databases and the stores that have no backup."""
    for name, database in topology.databases.items():
        if name not in backed_up_databases(topology):
            reason = "it has `backup.enabled: false`" if not database.backup.enabled else NO_SECTION
            yield Unsaved(name, "database", ("databases", name), reason)
    for store in declared_stores(topology):
        if isinstance(store, Unsaved):
            yield store
        elif reason := why_unsaved(topology, store):
            yield Unsaved(store.name, store.kind, store.place, reason)


def why_unsaved(topology: Topology, store: DataStore) -> str:
    """Return why a store has no backup away from its data; empty if it has one."""
    if topology.backup is None:
        return NO_SECTION
    if store.backup is False and not covering_set(topology, store):
        return "it has `backup: false`"
    (node, *others), keepers = topology.backup.nodes, store.kept_on or [store.nodes]
    if not others and topology.backup.store_of(node).s3 is None and all({*nodes} == {node} for nodes in keepers):
        return f"none would survive the loss of {node}, which has both the data and its backups"
    return "" if store.nodes else "no node can read it"


def unsaved_rows(topology: Topology) -> list[dict[str, str]]:
    """Return the stores without a backup, as JSON documents list them."""
    return [{"name": row.name, "kind": row.kind, "why": row.reason} for row in unsaved_stores(topology)]
