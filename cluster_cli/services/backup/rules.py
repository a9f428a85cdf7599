"""Rules on backups: there is something to back up, and backup nodes are separate from the data."""

from collections.abc import Iterator
from pathlib import PurePosixPath

from cluster_cli.contract.snapshots import snapshots_by_name
from cluster_cli.services.backup.variables import own_file_sets
from cluster_cli.topology.backup import OWN_FILES
from cluster_cli.topology.database_copies import backed_up, databases_backed_up_by
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean

NO_DATA = ("dev", "proc", "run", "sys", "tmp")  # top-level directories without persistent data
ROOT_PARTS = 2  # number of parts of a path such as /srv


def there_is_something_to_back_up(topology: Topology) -> Iterator[Problem]:
    """Report a section `backup` that has no databases or files to back up."""
    backup = topology.backup
    if backup and not backup.files and not backed_up(topology):
        what = "there are no databases or files to back up"
        yield Problem(("backup",), what, "add a database, set `files`, or remove this section")


def backup_nodes_hold_no_data(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes that also hold data. One failure could destroy both the data and its backups."""
    nodes_by_name = {name: database.nodes for name, database in topology.databases.items()}
    nodes_by_name |= {name: snapshots.nodes for name, snapshots in snapshots_by_name(topology).items()}
    for i, node in enumerate(topology.backup.nodes if topology.backup else ()):
        for name, nodes in nodes_by_name.items():
            if node in nodes:
                what = f"{node} holds data of {name}, so one failure could destroy both the data and its backups"
                yield Problem(("backup", "nodes", i), what, "use another node")


def databases_use_backup_nodes(topology: Topology) -> Iterator[Problem]:
    """Report nodes that a database lists in its `backup`, but that are not backup nodes."""
    backup_nodes = topology.backup.nodes if topology.backup else ()
    for name, database in topology.databases.items():
        for i, node in enumerate(database.backup.nodes or ()):
            if topology.backup and node in topology.nodes and node not in backup_nodes:
                hint = (
                    did_you_mean(node, backup_nodes)
                    or "add it to `nodes` of section `backup`, or use one of those"
                )
                path: FieldPath = ("databases", name, "backup", "nodes", i)
                yield Problem(path, f"{node} makes no backups", hint)


def a_backup_node_has_one_engine(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes that would need both MariaDB and MySQL, because their Debian packages conflict."""
    for i, node in enumerate(topology.backup.nodes if topology.backup else ()):
        engines = {name: each.engine for name, each in databases_backed_up_by(topology, node).items()}
        if len(set(engines.values())) > 1:
            databases = ", ".join(f"{name} ({engine})" for name, engine in engines.items())
            what = f"{node} would back up {databases}, and MariaDB and MySQL cannot be installed together"
            first = next(iter(engines))
            hint = f"use a backup node for each engine: databases: {first}: backup: {{nodes: [{node}]}}"
            yield Problem(("backup", "nodes", i), what, hint)


def every_backup_node_has_work(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes that no database uses."""
    for i, node in enumerate(topology.backup.nodes if topology.backup else ()):
        files = topology.backup and topology.backup.files  # every backup node backs up all file sets
        if backed_up(topology) and not files and not databases_backed_up_by(topology, node):
            what = f"{node} would make no backups: every database lists other backup nodes"
            yield Problem(("backup", "nodes", i), what, "remove it, or add it to the `backup` of a database")


def backups_have_backup_nodes(topology: Topology) -> Iterator[Problem]:
    """Report databases with a `backup`, if there are no backup nodes."""
    for name, database in topology.databases.items():
        if topology.backup is None and database.backup.model_fields_set and database.backup.enabled:
            what = "there is no backup node for this database"
            yield Problem(("databases", name, "backup"), what, "add a section `backup` with its nodes")


def fetches_are_not_always_overdue(topology: Topology) -> Iterator[Problem]:
    """Report an `overdue.binlogs` that is shorter than twice the interval at which binary logs are fetched."""
    for name, database in topology.databases.items():
        if topology.backup is None:
            continue
        interval = database.backup.binlogs or topology.backup.schedule.binlogs
        if database.backup.enabled and topology.backup.overdue.binlogs < 2 * interval:
            what = f"binlogs of {name} would be overdue before the next ones are fetched"
            yield Problem(("backup", "overdue", "binlogs"), what, "set it to at least twice the interval")


def names_of_backups_differ(topology: Topology) -> Iterator[Problem]:
    """Report backups with the same name, because `cluster restore NAME` would be ambiguous."""
    if topology.backup is None:
        return
    places: list[FieldPath] = [("databases", name) for name in topology.databases]
    places += [("backup", "files", name) for name in own_file_sets(topology)]
    places += [each.place for each in snapshots_by_name(topology).values()]
    for place in places:
        if place[-1] == OWN_FILES:
            what = f'"{OWN_FILES}" is reserved for the backups of the cluster\'s own files'
            yield Problem(place, what, "choose another name")
    for name in own_file_sets(topology):
        if name in topology.databases:
            yield Problem(("backup", "files", name), "a database already has this name", "choose another name")


def files_are_not_on_backup_nodes(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes among the nodes whose files are backed up."""
    for name, file_set in own_file_sets(topology).items():
        for i, node in enumerate(file_set.nodes):
            if topology.backup and node in topology.backup.nodes:
                what = f"{node} makes the backups, so one failure could destroy both the files and their backups"
                yield Problem(("backup", "files", name, "nodes", i), what, "name other nodes")


def paths_are_valid(topology: Topology) -> Iterator[Problem]:
    """Report paths that are virtual, not normalized, or inside another path."""
    for name, file_set in own_file_sets(topology).items():
        for i, path in enumerate(file_set.paths):
            at: FieldPath = ("backup", "files", name, "paths", i)
            parts = PurePosixPath(path)
            if ".." in parts.parts or str(parts) != path:
                yield Problem(at, f"{path} is not a normalized path", "remove //, . and ..")
            elif len(parts.parts) == ROOT_PARTS and parts.name in NO_DATA:
                yield Problem(at, f"{path} has no persistent data", "remove it")
            for other in file_set.paths[:i]:
                if parts.is_relative_to(other) or PurePosixPath(other).is_relative_to(parts):
                    yield Problem(at, f"{path} and {other} overlap", "keep only the outer one")


RULES = (
    there_is_something_to_back_up,
    backup_nodes_hold_no_data,
    databases_use_backup_nodes,
    a_backup_node_has_one_engine,
    every_backup_node_has_work,
    backups_have_backup_nodes,
    fetches_are_not_always_overdue,
    names_of_backups_differ,
    files_are_not_on_backup_nodes,
    paths_are_valid,
)
