"""The stores of a service: the data that the section `backup` covers unless the topology says `backup: false`.

`Service.stores` yields every store, also one that is not backed up, and also if there is no section `backup`. A
store is a `Directory`, `Objects`, `Snapshots` (snapshots.py) or `Unsaved`. In a complete topology, the stores that
are backed up are entries of `backup.files`.
"""

from dataclasses import dataclass

from cluster_cli.topology.backup import BackupPath, FileSet
from cluster_cli.topology.base import Model
from cluster_cli.topology.problems import FieldPath


class DataStore(FileSet):
    """What all kinds of stores have in common.

    Attributes:
        name: The name of the backup, as in `cluster restore NAME`. If a database, an entry of `backup.files` or
            another store has that name, the backup is named NAME-KIND.
        kind: What the store is, such as "share" or "file system".
        place: The path of the store's entry in the topology, for example ("caches", "sessions").
        backup: The entry's field `backup`, of the type `BackupChoice`.
        nodes: The nodes from which a backup can be read, in the order in which they are tried.
        units: The systemd units to stop during a restore, in this order, on the nodes that are restored.
        unit_seconds: The time limit to stop or start a unit. A server saves or loads its data then.
        kept_on: The groups of nodes that keep the data, if they are not `nodes`. It is lost if all machines of one
            group are. `up` then requires `--start-empty`. There is no group if the data is outside the cluster.
        restore_warning: What a restore means for the service, for the question before it.
        restore_note: What the user must do after a restore.
        in_rebuild: Whether the rebuild of a lost cluster restores it. Stores are restored in the order in which
            they are declared.
        finished_by: For the rebuild of a lost cluster: the stage that only prepares the nodes while the variable
            `cluster_restore_follows` is set, and runs again after the restore. If the variable
            `cluster_lost_stores` has the store's name, the stage prepares the nodes, and fails.
    """

    name: str
    kind: str = "service"
    place: FieldPath
    backup: bool | None = True
    units: tuple[str, ...] = ()
    unit_seconds: int = 900
    kept_on: tuple[tuple[str, ...], ...] | None = None
    restore_warning: str = ""
    restore_note: str = ""
    in_rebuild: bool = True
    finished_by: str = ""


class DirectorySnapshot(Model):
    """How to get an unchanging view of a directory. Root runs the shell commands on the node that is read.

    Only one view of a store exists on a node at a time.

    Attributes:
        create: Makes the view appear at `path`.
        remove: Removes the view. It also runs before `create`, and must succeed if there is no view.
    """

    create: str
    remove: str
    path: str


class Directory(DataStore):
    """A directory. Backups transfer only the files that have changed.

    Attributes:
        paths: The directory, as the only item. `exclude` can leave out parts of it.
        shared: Whether all `nodes` see the same files. If not, each node has its own backup.
        mounted: Whether it is a mount point. Nodes on which it is not mounted are neither read nor written.
        group: The Pacemaker group with which it moves. The group's service is stopped during a restore.
        snapshot: The system's snapshot, if it has any. Otherwise the live files are read.
    """

    shared: bool = True
    mounted: bool = True
    group: str = ""
    snapshot: DirectorySnapshot | None = None


class Objects(DataStore):
    """A tree of objects that is no local directory, such as a bucket. Backups transfer only what has changed.

    Before a restore, the present objects are backed up, so that the restore can be undone.

    Attributes:
        program: A module of `cluster_node` whose `main` calls `cluster_node.base.objects.run` with a function
            that makes an `ObjectStore` from `arguments`. It runs as root on one of `nodes`. During a backup, it
            can read all files and connect over IPv4, but write only in /tmp.
        arguments: What the program needs to find the objects. They must contain no secret.
    """

    paths: tuple[BackupPath, ...] = ()
    program: str
    arguments: tuple[str, ...] = ()


@dataclass(frozen=True)
class Unsaved:
    """A store that has no backup. `cluster backup list` and `cluster status` name it.

    Attributes:
        reason: Completes the sentence "It is not backed up, because ...".
    """

    name: str
    kind: str
    place: FieldPath
    reason: str
