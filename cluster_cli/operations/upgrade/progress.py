"""Record on the control machine which nodes are being upgraded or replaced.

These nodes get no requests from the load balancers until their change is complete.
"""

import json
from collections.abc import Collection

from cluster_cli.base.files import write_private
from cluster_cli.render.workspace import Workspace

FILE = "changing.json"


def begin(workspace: Workspace, node: str) -> None:
    """Record that a node is being changed."""
    record(workspace, {*unfinished(workspace), node})


def end(workspace: Workspace, node: str) -> None:
    """Record that a node was changed, and serves clients again."""
    record(workspace, {*unfinished(workspace)} - {node})


def clear(workspace: Workspace) -> None:
    """Record that all nodes serve clients, after the whole topology was applied and verified."""
    record(workspace, ())


def record(workspace: Workspace, nodes: Collection[str]) -> None:
    """Store the nodes that are being changed."""
    path = workspace.paths.state / FILE
    if nodes:
        write_private(path, json.dumps({"nodes": sorted(nodes)}))
    else:
        path.unlink(missing_ok=True)


def unfinished(workspace: Workspace) -> tuple[str, ...]:
    """Return the nodes whose change was interrupted or failed."""
    try:
        nodes = json.loads((workspace.paths.state / FILE).read_text())["nodes"]
    except (OSError, ValueError, KeyError):
        return ()
    return tuple(node for node in workspace.topology.nodes if node in nodes)
