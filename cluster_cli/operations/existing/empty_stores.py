"""Find the stores whose nodes have no data, so that an empty store never silently replaces one with backups."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.contract.snapshots import Snapshots, snapshots_by_name
from cluster_cli.contract.stores import DataStore
from cluster_cli.operations.existing.data_directory import DataDirectory
from cluster_cli.topology.database_copies import backed_up_databases
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import pair_of

PROBE = "stores"


@dataclass(frozen=True)
class Machines:
    """What is known about the nodes before a run.

    Attributes:
        set_up: For each node that has answered, whether `cluster` has set it up before.
        databases: The output of sent/existing/databases.py, for the nodes of the run.
        filled: The output of sent/existing/stores.py, for the nodes of the run.
    """

    set_up: Mapping[str, bool]
    databases: Mapping[str, Mapping[str, Any]]
    filled: Mapping[str, Collection[str]]

    def lack_data(self, nodes: Collection[str], found: Mapping[str, bool]) -> bool:
        """Return whether the run would set up some of these nodes, although none that answers has the data.

        Args:
            found: Whether a node has the data, where that is known. Otherwise only new machines count as empty.
        """
        has_data = {**self.set_up, **found}
        return any(node in self.filled for node in nodes) and not any(map(has_data.get, nodes))


@dataclass(frozen=True)
class EmptyStore:
    """A database or another store that a run would start without data.

    Attributes:
        name: The name of its backups.
        nodes: The nodes that should have its data.
        store: Its declaration; None for a database.
    """

    name: str
    nodes: Sequence[str]
    store: DataStore | None = None


def backed_up_stores(topology: Topology) -> dict[str, DataStore]:
    """Return the services' stores that are backed up, by the name of the backup."""
    files = topology.backup.files if topology.backup else {}
    return {name: store for name, store in files.items() if isinstance(store, DataStore)}


def probe_arguments(topology: Topology, node: str) -> list[str]:
    """Return the paths that hold the data of stores on a node."""
    return [path for store in snapshots_by_name(topology).values() if node in store.nodes for path in store.paths]


def empty_stores(topology: Topology, machines: Machines) -> Iterator[EmptyStore]:
    """Yield the databases and stores that are backed up, and of which no node has data."""
    data = {node: DataDirectory(**report) for node, report in machines.databases.items()}
    has_database = {node: content.joined or content.is_foreign for node, content in data.items()}
    for name in backed_up_databases(topology):
        nodes, pair = topology.databases[name].nodes, pair_of(topology, name)
        if machines.lack_data(pair.data_nodes if pair else nodes, has_database):  # one site can fill the other
            yield EmptyStore(name, nodes)
    for name, store in backed_up_stores(topology).items():
        found = found_data(store, machines) if isinstance(store, Snapshots) else {}
        groups = (store.nodes,) if store.kept_on is None else store.kept_on
        if empty := next((nodes for nodes in groups if machines.lack_data(nodes, found)), None):
            yield EmptyStore(name, empty, store)


def found_data(store: Snapshots, machines: Machines) -> dict[str, bool]:
    """Return whether nodes have a store's files. Without them, only a service with a quorum is surely empty."""
    found = {node: not set(store.paths).isdisjoint(paths) for node, paths in machines.filled.items()}
    always_has_files = store.needs_majority or bool(store.finished_by)
    return {node: has_files for node, has_files in found.items() if has_files or always_has_files}
