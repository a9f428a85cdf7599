"""Encrypted copies of the cluster's "own files": its topology, secrets, certificate authorities and host keys.

Backup nodes keep these copies. Other nodes can keep them too.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.contract.host import Host
from cluster_cli.contract.status import Answers, Status
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem

COPIES = 3  # default number of nodes that keep a copy if there are no backup nodes
FOLDER = "/var/lib/cluster/own-files"
QUESTION = f"ls {FOLDER} 2>/dev/null | tail -n 1"
MISSING = "no node has a copy yet; cluster up stores it"


def extra_copy_nodes(topology: Topology) -> tuple[str, ...]:
    """Return the nodes other than backup nodes that keep a copy."""
    if topology.own_files.nodes is not None:
        return topology.own_files.nodes
    return () if topology.backup or topology.is_lab else tuple(topology.nodes)[:COPIES]


def all_copy_nodes(topology: Topology) -> tuple[str, ...]:
    """Return all nodes that keep a copy: the backup nodes, and the nodes from `extra_copy_nodes`."""
    return (*(topology.backup.nodes if topology.backup else ()), *extra_copy_nodes(topology))


def backup_nodes_are_not_listed(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes in `own_files`, because they always keep a copy."""
    for i, node in enumerate(topology.own_files.nodes or ()):
        if topology.backup and node in topology.backup.nodes:
            what = f"{node} is a backup node, and keeps a copy anyway"
            yield Problem(("own_files", "nodes", i), what, "remove it, or use another node")


def questions(topology: Topology, host: Host) -> dict[str, str]:
    """Return the shell command that prints the newest copy, for the nodes from `extra_copy_nodes`."""
    return {"own_files": QUESTION} if host.name in extra_copy_nodes(topology) else {}


def described(answers: Answers) -> dict[str, Any]:
    """Return the ID of the newest copy on each node; None for a node that has no copy or does not answer."""
    outcomes = answers.to("own_files")
    names = {
        node: outcomes[node].stdout.strip() for node in extra_copy_nodes(answers.topology) if node in outcomes
    }
    return {node: name.partition(".")[0] or None for node, name in names.items()}


def rows(part: Mapping[str, str | None]) -> Iterator[tuple[str, str]]:
    """Yield a line if no node has a copy."""
    if part and not any(part.values()):
        yield "own files", MISSING


STATUS = Status("own_files", questions, described, rows=rows)
