"""Record on the control machine which nodes are being upgraded or replaced.

These nodes get no requests from the load balancers until their change is complete.
"""

import json
from collections.abc import Collection

from cluster_cli.base.files import write_private
from cluster_cli.render.workspace import Workspace

FILE = "changing.json"


def mark_started(workspace: Workspace, node: str) -> None:
    """Record that a node is being changed."""
    write_progress(workspace, {*unfinished_nodes(workspace), node}, {*tested_nodes(workspace)} - {node})


def mark_tested(workspace: Workspace, node: str) -> None:
    """Record that a node was changed and tested. The only remaining step is to put it back into service."""
    write_progress(workspace, unfinished_nodes(workspace), {*tested_nodes(workspace), node})


def mark_finished(workspace: Workspace, node: str) -> None:
    """Record that a node was changed, and serves clients again."""
    write_progress(workspace, {*unfinished_nodes(workspace)} - {node}, {*tested_nodes(workspace)} - {node})


def clear(workspace: Workspace) -> None:
    """Record that all nodes serve clients. Call this after the whole topology was applied and verified."""
    write_progress(workspace, (), ())


def write_progress(workspace: Workspace, nodes: Collection[str], passed_nodes: Collection[str]) -> None:
    """Store the nodes that are being changed. `passed_nodes` lists those that have passed their test."""
    path = workspace.paths.state / FILE
    if nodes:
        write_private(path, json.dumps({"nodes": sorted(nodes), "tested": sorted(passed_nodes)}))
    else:
        path.unlink(missing_ok=True)


def unfinished_nodes(workspace: Workspace) -> tuple[str, ...]:
    """Return the nodes that are still drained because their change was interrupted or failed."""
    return read_nodes(workspace, "nodes")


def tested_nodes(workspace: Workspace) -> tuple[str, ...]:
    """Return the unfinished nodes that passed their test and only need to be put back into service."""
    return read_nodes(workspace, "tested")


def nodes_to_repeat(workspace: Workspace) -> tuple[str, ...]:
    """Return the unfinished nodes whose change must be repeated."""
    return tuple(node for node in unfinished_nodes(workspace) if node not in tested_nodes(workspace))


def read_nodes(workspace: Workspace, key: str) -> tuple[str, ...]:
    """Return the nodes that the progress file lists under `key`, in the order of the topology."""
    try:
        nodes = json.loads((workspace.paths.state / FILE).read_text())[key]
    except (OSError, ValueError, KeyError):
        return ()
    return tuple(node for node in workspace.topology.nodes if node in nodes)
