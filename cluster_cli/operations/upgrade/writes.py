"""Switch over to another primary before a node that accepts writes is stopped."""

from cluster_cli.contract.document import Document
from cluster_cli.control.progress import in_run
from cluster_cli.control.table import find_target
from cluster_cli.render.cluster import cluster_of
from cluster_cli.runs.run import Run
from cluster_cli.topology.model import Topology


def services_to_switch_over(topology: Topology, document: Document, node: str) -> list[str]:
    """Return the databases and caches that have several nodes and whose primary is this node."""
    groups = (group for group in cluster_of(topology).members() if len(group.nodes) > 1)
    return [group.name for group in groups if group.primary(document) == node]


def switch_over_primaries(run: Run, stage: str, document: Document, node: str) -> None:
    """Switch over each database and cache whose primary is this node. Single-node services are skipped.

    Raises ClusterError if no other node can become the primary now.
    """
    for name in services_to_switch_over(run.workspace.topology, document, node):
        target = find_target(run.workspace, "switchover", name)
        live, command = in_run(target.live, run, stage), target.operation
        command.carry_out(live, command.make_plan(live, to=None))
