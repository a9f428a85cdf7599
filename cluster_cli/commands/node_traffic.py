"""Drain a node while it is changed. The topology file is not edited, so `cluster up` also undrains the node."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from functools import reduce

import click

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.apply import Request, apply
from cluster_cli.commands.node_changes import DRAINED, Options
from cluster_cli.commands.show.run import show_errors
from cluster_cli.operations.existing.consent import Consent
from cluster_cli.operations.nodes_in_use import refuse_idle
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.topology_change import Refusal, change
from cluster_cli.operations.upgrade import progress
from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.stages import stages_for
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.outcome import errors

STAGES = ("load_balancer", "keepalived")
UNUSED = Refusal("the node cannot be drained", "")  # never shown: the caller continues without draining


def open_drained(options: Options, serving: Collection[str] = ()) -> Workspace:
    """Return the workspace in which every node with an unfinished change is drained.

    Args:
        serving: Nodes that are not drained, even though their change is unfinished.
    """
    drained = workspace = Workspace.open(options.cluster)
    nodes: list[str] = []
    for node in progress.unfinished(workspace):
        if node not in serving and (found := without_traffic(workspace, [*nodes, node])):
            drained, nodes = found, [*nodes, node]
    return drained


def without_traffic(workspace: Workspace, nodes: Sequence[str]) -> Workspace | None:
    """Return the workspace in which the nodes are drained.

    Return None if they cannot be drained, or if the last of them is already drained or serves no clients.
    """
    if workspace.topology.nodes[nodes[-1]].drained:
        return None
    try:
        refuse_idle(workspace.topology, nodes[-1:])
        changed = change(workspace, nodes, lambda text: reduce(drain, nodes, text), UNUSED)
    except ClusterError:
        return None
    return replace(workspace, topology=changed.topology)


def drain(text: str, node: str) -> str:
    """Return the text of a topology with a drained node."""
    return set_value(text, node, DRAINED, "true")


def give_addresses_away(workspace: Workspace, nodes: Sequence[str], options: Options) -> None:
    """Drain each of these nodes that holds a virtual IP, so that its open requests finish before the IP moves."""
    if not {*nodes} & {host.name for host in workspace.inventory.group("keepalived")}:
        return
    addresses = gather(workspace.topology, workspace.inventory)["virtual_ips"].values()
    holders = [node for node in nodes if any(node in row["holders"] for row in addresses)]
    if holders and (drained := without_traffic(workspace, holders)):
        direct_traffic(drained, options)


def direct_traffic(workspace: Workspace, options: Options) -> None:
    """Apply the workspace's topology to the load balancers. Raises ClusterError if that fails.

    No other node is contacted. A load balancer that does not answer keeps its settings.
    """
    if stages := stages_for(set(workspace.inventory.groups()), STAGES):
        roles = [role for stage in stages for role in stage.roles]
        nodes = dict.fromkeys(host.name for role in roles for host in workspace.inventory.group(role))
        apply_all(workspace, options, [stage.name for stage in stages], tuple(nodes))


def apply_all(
    workspace: Workspace,
    options: Options,
    only: Sequence[str] = (),
    nodes: Sequence[str] = (),
    needed: Collection[str] = (),
) -> None:
    """Apply a topology without verification.

    Raises ClusterError if anything fails, and KeyboardInterrupt if the run was interrupted.

    Args:
        only: The stages to run; empty for all.
        nodes: The nodes to apply the topology to; empty for all.
        needed: The nodes that must answer. Other nodes that do not answer are only reported.
    """
    request = Request(
        nodes=nodes,
        only=only,
        verifying=False,
        plain=options.plain,
        detail="quiet",
        debug=options.debug,
        may_ask=not options.as_json,
    )
    folder, outcome = apply(workspace, Consent(everything=options.yes), request)
    if outcome.code == Exit.INTERRUPTED:
        raise KeyboardInterrupt
    silent = [error for error in outcome.unreachable if error.what.partition(":")[0] not in needed]
    for error in silent:
        click.echo(f"not changed: {error.what} ({error.why})", err=True)
    if found := [error for error in errors(outcome, folder, short_path(workspace)) if error not in silent]:
        show_errors(found[:-1])
        raise found[-1]
