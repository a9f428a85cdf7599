"""Validate the backup settings, for example that backup nodes are separate from the data that they back up."""

from collections.abc import Iterator
from itertools import takewhile
from pathlib import PurePosixPath

from cluster_cli.contract.backed_up import all_stores, user_file_sets
from cluster_cli.contract.snapshots import snapshots_by_name
from cluster_cli.topology.backup import OWN_FILES
from cluster_cli.topology.database_copies import backed_up_databases, databases_backed_up_by
from cluster_cli.topology.model import Topology
from cluster_cli.topology.moving_files import owning_group
from cluster_cli.topology.problems import Absence, FieldPath, Problem, did_you_mean
from cluster_node.backup_files.patterns import is_excluded, is_pattern, matches

VOLATILE_DIRECTORIES = ("dev", "proc", "run", "sys", "tmp")  # top-level directories without persistent data
TOP_LEVEL_PARTS = 2  # a top-level path such as /srv has the parts "/" and "srv"


def check_something_to_back_up(topology: Topology) -> Iterator[Problem]:
    """Report a `backup` section that has no databases or files to back up."""
    backup = topology.backup
    if backup and not backup.files and not all_stores(topology) and not backed_up_databases(topology):
        message = "there are no databases or files to back up"
        yield Absence(("backup",), message, "add a database, set `files`, or remove this section")


def check_backup_nodes_hold_no_data(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes that also hold a service's data. One failure could destroy the data and its backups.

    A store that is backed up only by default is no error. `cluster status` names it if that is its only backup.
    """
    holders = {name: database.nodes for name, database in topology.databases.items()}
    holders |= {name: store.nodes for name, store in snapshots_by_name(topology).items() if store.backup}
    for i, node in enumerate(topology.backup.nodes if topology.backup else ()):
        for name, nodes in holders.items():
            if node in nodes:
                message = (
                    f"{node} holds data of {name}, so one failure could destroy both the data and its backups"
                )
                yield Problem(("backup", "nodes", i), message, "use another node")


def check_database_backup_nodes(topology: Topology) -> Iterator[Problem]:
    """Report nodes in a database's `backup.nodes` that the top-level `backup.nodes` does not list."""
    backup_nodes = topology.backup.nodes if topology.backup else ()
    for name, database in topology.databases.items():
        for i, node in enumerate(database.backup.nodes or ()):
            if topology.backup and node in topology.nodes and node not in backup_nodes:
                hint = (
                    did_you_mean(node, backup_nodes)
                    or "add it to the top-level `backup.nodes`, or use a node from that list"
                )
                path: FieldPath = ("databases", name, "backup", "nodes", i)
                yield Problem(path, f"{node} is not a backup node", hint)


def check_one_engine_per_backup_node(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes that would need both MariaDB and MySQL. The Debian packages of the two conflict."""
    for i, node in enumerate(topology.backup.nodes if topology.backup else ()):
        engines = {name: database.engine for name, database in databases_backed_up_by(topology, node).items()}
        if len(set(engines.values())) > 1:
            databases = ", ".join(f"{name} ({engine})" for name, engine in engines.items())
            message = f"{node} would back up {databases}, but MariaDB and MySQL cannot be installed together"
            first = next(iter(engines))
            hint = f"give each engine its own backup node, such as `databases.{first}.backup.nodes: [{node}]`"
            yield Problem(("backup", "nodes", i), message, hint)


def check_backup_nodes_are_used(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes that no database uses."""
    for i, node in enumerate(topology.backup.nodes if topology.backup else ()):
        files = topology.backup and topology.backup.files  # every backup node backs up all file sets
        if backed_up_databases(topology) and not files and not databases_backed_up_by(topology, node):
            message = f"{node} would make no backups: every database lists other backup nodes"
            yield Problem(("backup", "nodes", i), message, "remove it, or add it to a database's `backup.nodes`")


def check_backup_nodes_exist(topology: Topology) -> Iterator[Problem]:
    """Report databases that have `backup` settings although the topology has no backup nodes."""
    for name, database in topology.databases.items():
        if topology.backup is None and database.backup.model_fields_set and database.backup.enabled:
            message = "there is no backup node for this database"
            yield Problem(("databases", name, "backup"), message, "add a section `backup` with its nodes")


def check_binlog_overdue_limit(topology: Topology) -> Iterator[Problem]:
    """Report an `overdue.binlogs` that is shorter than twice the interval at which binary logs are fetched."""
    for name, database in topology.databases.items():
        if topology.backup is None:
            continue
        interval = database.backup.binlogs or topology.backup.schedule.binlogs
        if database.backup.enabled and topology.backup.overdue.binlogs < 2 * interval:
            message = f"the binlog backup of `{name}` would be overdue before the next fetch"
            yield Problem(("backup", "overdue", "binlogs"), message, "set it to at least twice the fetch interval")


def check_backup_names(topology: Topology) -> Iterator[Problem]:
    """Report backups with the same name, because `cluster restore NAME` would be ambiguous."""
    if topology.backup is None:
        return
    paths: list[FieldPath] = [("databases", name) for name in topology.databases]
    paths += [("backup", "files", name) for name in user_file_sets(topology)]
    paths += [snapshots.place for snapshots in snapshots_by_name(topology).values()]
    for path in paths:
        if path[-1] == OWN_FILES:
            message = f'"{OWN_FILES}" is reserved for the backups of the cluster\'s own files'
            yield Problem(path, message, "choose another name")
    for name in user_file_sets(topology):
        if name in topology.databases:
            yield Problem(("backup", "files", name), "a database already has this name", "choose another name")


def check_files_not_on_backup_nodes(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes among the nodes whose files are backed up."""
    for name, file_set in user_file_sets(topology).items():
        for i, node in enumerate(file_set.nodes):
            if topology.backup and node in topology.backup.nodes:
                message = f"{node} is a backup node, so one failure could destroy both the files and their backups"
                yield Problem(("backup", "files", name, "nodes", i), message, "use other nodes")


def check_file_paths(topology: Topology) -> Iterator[Problem]:
    """Report backup paths that hold no persistent data, are not normalised, or are inside another listed path."""
    for name, file_set in user_file_sets(topology).items():
        for i, path in enumerate(file_set.paths):
            field_path: FieldPath = ("backup", "files", name, "paths", i)
            posix_path = PurePosixPath(path)
            if ".." in posix_path.parts or str(posix_path) != path:
                yield Problem(field_path, f"{path} is not a normalized path", "remove //, . and ..")
            elif len(posix_path.parts) == TOP_LEVEL_PARTS and posix_path.name in VOLATILE_DIRECTORIES:
                yield Problem(field_path, f"{path} has no persistent data", "remove it")
            for other in file_set.paths[:i]:
                if posix_path.is_relative_to(other) or PurePosixPath(other).is_relative_to(posix_path):
                    yield Problem(field_path, f"{path} and {other} overlap", "keep only the parent directory")


def check_file_patterns(topology: Topology) -> Iterator[Problem]:
    """Report patterns in backup paths that would not select what they seem to select."""
    for name, file_set in user_file_sets(topology).items():
        for i, path in enumerate(file_set.paths):
            field_path: FieldPath = ("backup", "files", name, "paths", i)
            volatile = [folder for folder in VOLATILE_DIRECTORIES if matches(folder, path[1:])]
            if "**" in path:
                hint = "use one * for each level; a directory is backed up with everything in it"
                yield Problem(field_path, f"{path} has **, which is not supported", hint)
            elif volatile and is_pattern(path):
                message = f"{path} matches /{volatile[0]}, which has no persistent data"
                yield Problem(field_path, message, "list the directories")


def check_file_excludes(topology: Topology) -> Iterator[Problem]:
    """Report excludes that can never match, or that leave out a whole path."""
    for name, file_set in user_file_sets(topology).items():
        for i, exclude in enumerate(file_set.exclude):
            field_path: FieldPath = ("backup", "files", name, "exclude", i)
            emptied = [path for path in file_set.paths if is_excluded(fixed_start(path), [exclude])]
            if "**" in exclude:
                hint = "a pattern without a leading / already matches at any depth"
                yield Problem(field_path, f"{exclude} has **, which is not supported", hint)
            elif {"", ".", ".."} & set(exclude.removeprefix("/").split("/")):
                yield Problem(field_path, f"{exclude} is not a normalized path", "remove //, . and ..")
            elif emptied:
                hint = "begin the pattern with /, and name only what is below that path"
                yield Problem(field_path, f"{exclude} leaves nothing of {emptied[0]}", hint)


def check_moving_files(topology: Topology) -> Iterator[Problem]:
    """Report file sets that could not follow the group whose file system they are in."""
    for name, file_set in user_file_sets(topology).items():
        if not (topology.pacemaker and (owner := owning_group(topology, file_set))):
            continue
        (group, mount), field_path = owner, ("backup", "files", name)
        nodes = topology.pacemaker.nodes_of(topology.pacemaker.groups[group])
        if {*nodes} != {*file_set.nodes}:
            message = f"the files move with the group {group}"
            yield Problem((*field_path, "nodes"), message, f"list its nodes: {', '.join(nodes)}")
        for i, path in enumerate(file_set.paths):
            if not PurePosixPath(path).is_relative_to(mount):
                message = f"{path} does not move with the group {group}, unlike {mount}"
                yield Problem((*field_path, "paths", i), message, "put it into another entry of `backup.files`")


def fixed_start(path: str) -> str:
    """Return the parts of a path before its first wildcard."""
    return "/".join(takewhile(lambda part: not is_pattern(part), path.split("/")))


RULES = (
    check_something_to_back_up,
    check_backup_nodes_hold_no_data,
    check_database_backup_nodes,
    check_one_engine_per_backup_node,
    check_backup_nodes_are_used,
    check_backup_nodes_exist,
    check_binlog_overdue_limit,
    check_backup_names,
    check_files_not_on_backup_nodes,
    check_file_paths,
    check_file_patterns,
    check_file_excludes,
    check_moving_files,
)
