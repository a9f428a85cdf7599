"""Find the data that would be lost with a node's disks, because no other node has it. No function does I/O."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.model import Topology

COPIES = ("copies", "files", "own")  # kinds of runs that store a backup


def losses(topology: Topology, node: str) -> Iterator[str]:
    """Yield the data that exists only on this node. It is lost in a replacement, and no check prevents that."""
    yield from (group.lost[node] for group in cluster_of(topology).members() if node in group.lost)


def only_backups(document: Mapping[str, Any], *nodes: str) -> list[str]:
    """Return the databases and file sets whose only backups are on these nodes.

    Backups on other nodes count only if they passed their restore test.
    """
    return [
        name
        for name, runs in document["backups"].items()
        if any(
            has_backup(runs[node]) or not document["nodes"][node]["reachable"] for node in nodes if node in runs
        )
        and not any(is_tested(row) for other, row in runs.items() if other not in nodes)
    ]


def has_backup(runs: Mapping[str, Any]) -> bool:
    """Return whether a node ever stored a backup. `runs` has its last runs by kind, as in the status document."""
    return any(kind in runs and runs[kind]["at"] for kind in COPIES)


def is_tested(runs: Mapping[str, Any]) -> bool:
    """Return whether a node has a backup that passed a restore test ("proof" in the status document).

    Backups of plain files have no such test, so any backup of them counts.
    """
    return has_backup(runs) and ("proof" not in runs or bool(runs["proof"]["at"]))


def refuse_only_backups(document: Mapping[str, Any], node: str) -> None:
    """Raise ClusterError if backups would be lost with a node. Backups are never copied between nodes."""
    if not (names := only_backups(document, node)):
        return
    if not document["nodes"][node]["reachable"]:
        hint = (
            f"make it reachable; or if its disk is lost, reinstall it, then: cluster trust {node}, and cluster up"
        )
    elif len(document["backups"][names[0]]) > 1:
        hint = f"let another backup node make one: cluster backup run {names[0]}, then: cluster backup verify"
    else:
        hint = f"add another backup node, and let it make and test backups: cluster node add NAME --like {node}"
    why = f"no other node has tested backups of {' and '.join(names)}"
    raise ClusterError(f"{node} cannot be replaced now", why=why, hint=hint)


def refuse_removed_backups(document: Mapping[str, Any], nodes: Sequence[str]) -> None:
    """Raise ClusterError if nodes to be removed have the only backups."""
    if not (names := only_backups(document, *nodes)):
        return
    if set(document["backups"][names[0]]) <= {*nodes}:
        hint = "add another backup node, and let it make and test backups: cluster node add NAME"
    else:
        hint = f"let another backup node make one: cluster backup run {names[0]}, then: cluster backup verify"
    why = f"no other node has tested backups of {' and '.join(names)}"
    raise ClusterError(f"{' and '.join(nodes)} cannot be removed now", why=why, hint=hint)
