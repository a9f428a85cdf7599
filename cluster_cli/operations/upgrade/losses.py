"""Find the data that only one node has, and that would be lost with that node's disks. This module does no I/O."""

from collections.abc import Iterator, Mapping, Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.document import Document, node_reachability
from cluster_cli.render.cluster import cluster_of
from cluster_cli.services.backup.status import STATUS as BACKUPS
from cluster_cli.services.backup.status import BackupRow, Backups, Kind
from cluster_cli.topology.model import Topology

BACKUP_KINDS: tuple[Kind, ...] = ("copies", "files", "own")  # the kinds of backup jobs that store a backup


def data_only_on_node(topology: Topology, node: str) -> Iterator[str]:
    """Yield the data that exists only on this node. The node can still be replaced, but this data is then lost."""
    yield from (group.local_data[node] for group in cluster_of(topology).members() if node in group.local_data)


def backups_only_on(backups: Backups, reachable: Mapping[str, bool], *nodes: str) -> list[str]:
    """Return the databases and file sets whose only backups are on these nodes.

    Backups on other nodes count only if they passed their restore test.
    """
    return [
        name
        for name, runs in backups.items()
        if any(has_backup(runs[node]) or not reachable[node] for node in nodes if node in runs)
        and not any(is_tested(row) for other, row in runs.items() if other not in nodes)
    ]


def has_backup(runs: BackupRow) -> bool:
    """Return whether a node ever stored a backup. `runs` has the node's last backup runs, by kind."""
    return any(kind in runs and runs[kind]["at"] for kind in BACKUP_KINDS)


def is_tested(runs: BackupRow) -> bool:
    """Return whether a node has a backup that passed a restore test ("proof" in the status document)."""
    return has_backup(runs) and ("proof" not in runs or bool(runs["proof"]["at"]))


def refuse_only_backups(document: Document, node: str) -> None:
    """Raise ClusterError if the node to be replaced has the only backups of a database or file set.

    Backups are never copied between nodes, so the replacement machine would start without these backups.
    """
    backups = BACKUPS.of(document)
    if not (names := backups_only_on(backups, node_reachability(document), node)):
        return
    if not document["nodes"][node]["reachable"]:
        hint = (
            f"make {node} reachable; if its disk is lost, reinstall it, "
            f"then run `cluster trust {node}` and `cluster up`"
        )
    elif len(backups[names[0]]) > 1:
        hint = f"make a backup on another node: cluster backup run {names[0]}, then: cluster backup verify"
    else:
        hint = f"add another backup node, and let it make and test backups: cluster node add NAME --like {node}"
    reason = f"no other node has tested backups of {' and '.join(names)}"
    raise ClusterError(f"{node} cannot be replaced now", why=reason, hint=hint)


def refuse_removed_backups(backups: Backups, reachable: Mapping[str, bool], nodes: Sequence[str]) -> None:
    """Raise ClusterError if the nodes to be removed have the only backups of a database or file set."""
    if not (names := backups_only_on(backups, reachable, *nodes)):
        return
    if set(backups[names[0]]) <= {*nodes}:
        hint = "add another backup node, and let it make and test backups: cluster node add NAME"
    else:
        hint = f"make a backup on another node: cluster backup run {names[0]}, then: cluster backup verify"
    reason = f"no other node has tested backups of {' and '.join(names)}"
    raise ClusterError(f"{' and '.join(nodes)} cannot be removed now", why=reason, hint=hint)
