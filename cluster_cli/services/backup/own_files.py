"""Choose the nodes that keep encrypted copies of the cluster's "own files", and report the state of the copies.

The own files are the topology, the secrets, the CAs and the host keys. Backup nodes always keep a copy. Other
nodes can keep one too.
"""

from collections.abc import Iterator, Mapping

from cluster_cli.contract.host import Host
from cluster_cli.contract.status import QueryResults, Status
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem

DEFAULT_COPIES = 3  # default number of nodes that keep a copy if there are no backup nodes
FOLDER = "/var/lib/cluster/own-files"
QUERY = f"ls {FOLDER} 2>/dev/null | tail -n 1"
NO_COPY_MESSAGE = "no node reports a copy; `cluster up` stores one"


def extra_copy_nodes(topology: Topology) -> tuple[str, ...]:
    """Return the nodes other than backup nodes that keep a copy."""
    if topology.own_files.nodes is not None:
        return topology.own_files.nodes
    return () if topology.backup or topology.traits.disposable else tuple(topology.nodes)[:DEFAULT_COPIES]


def all_copy_nodes(topology: Topology) -> tuple[str, ...]:
    """Return all nodes that keep a copy: the backup nodes, and the nodes from `extra_copy_nodes`."""
    return (*(topology.backup.nodes if topology.backup else ()), *extra_copy_nodes(topology))


def check_backup_nodes_not_listed(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes that `own_files` lists. Listing them is redundant, because they always keep a copy."""
    for i, node in enumerate(topology.own_files.nodes or ()):
        if topology.backup and node in topology.backup.nodes:
            message = f"{node} is a backup node, so it already keeps a copy"
            yield Problem(("own_files", "nodes", i), message, "remove it, or use another node")


def queries(topology: Topology, host: Host) -> dict[str, str]:
    """If `host` is one of the `extra_copy_nodes`, return the command that prints the name of its newest copy."""
    return {"own_files": QUERY} if host.name in extra_copy_nodes(topology) else {}


def describe_copies(answers: QueryResults) -> dict[str, str | None]:
    """Return the ID of the newest copy on each node, or None if the node has no copy or does not respond."""
    outcomes = answers.for_query("own_files")
    names = {
        node: outcomes[node].stdout.strip() for node in extra_copy_nodes(answers.topology) if node in outcomes
    }
    return {node: name.partition(".")[0] or None for node, name in names.items()}


def rows(part: Mapping[str, str | None]) -> Iterator[tuple[str, str]]:
    """Yield a row for `cluster status` if no node has a copy."""
    if part and not any(part.values()):
        yield "own files", NO_COPY_MESSAGE


STATUS = Status("own_files", queries, describe_copies, rows=rows)
