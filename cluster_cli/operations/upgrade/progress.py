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
    record(workspace, {*unfinished(workspace), node}, {*tested(workspace)} - {node})


def passed(workspace: Workspace, node: str) -> None:
    """Record that a node was changed and tested. The only remaining step is to undrain it."""
    record(workspace, unfinished(workspace), {*tested(workspace), node})


def end(workspace: Workspace, node: str) -> None:
    """Record that a node was changed, and serves clients again."""
    record(workspace, {*unfinished(workspace)} - {node}, {*tested(workspace)} - {node})


def clear(workspace: Workspace) -> None:
    """Record that all nodes serve clients, after the whole topology was applied and verified."""
    record(workspace, (), ())


def record(workspace: Workspace, nodes: Collection[str], working: Collection[str]) -> None:
    """Store the nodes that are being changed. `working` lists those that have passed their test."""
    path = workspace.paths.state / FILE
    if nodes:
        write_private(path, json.dumps({"nodes": sorted(nodes), "tested": sorted(working)}))
    else:
        path.unlink(missing_ok=True)


def unfinished(workspace: Workspace) -> tuple[str, ...]:
    """Return the nodes that get no requests, because their change was interrupted or failed."""
    return stored(workspace, "nodes")


def tested(workspace: Workspace) -> tuple[str, ...]:
    """Return the unfinished nodes that passed their test and only need to be undrained."""
    return stored(workspace, "tested")


def to_repeat(workspace: Workspace) -> tuple[str, ...]:
    """Return the unfinished nodes whose change must be repeated."""
    return tuple(node for node in unfinished(workspace) if node not in tested(workspace))


def stored(workspace: Workspace, key: str) -> tuple[str, ...]:
    """Return a list of nodes from the file, in the order of the topology."""
    try:
        nodes = json.loads((workspace.paths.state / FILE).read_text())[key]
    except (OSError, ValueError, KeyError):
        return ()
    return tuple(node for node in workspace.topology.nodes if node in nodes)
