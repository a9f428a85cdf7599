"""Perform the steps of `cluster node drain` and `cluster node undrain`."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial, reduce

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.nodes_in_use import refuse_last_copies, refuse_primaries, refuse_undrainable
from cluster_cli.operations.rolling.changes import (
    DRAINED,
    Options,
    Result,
    apply_topology,
    write_and_apply,
)
from cluster_cli.operations.rolling.traffic import direct_traffic
from cluster_cli.operations.topology_change import Refusal, prepare_change
from cluster_cli.render.node_edits.settings import remove_value, set_value
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import confirm_secrets


@dataclass(frozen=True, kw_only=True)
class Drain(Options):
    """The request to drain nodes. If `drained` is false, they serve clients again."""

    nodes: Sequence[str]
    drained: bool


def set_drained(options: Drain) -> Result:
    """Drain nodes, or let them serve clients again."""
    nodes, drained = options.nodes, options.drained
    workspace, names = Workspace.open(options.cluster), " and ".join(nodes)
    for node in nodes:
        workspace.host(node)
    if drained:
        refuse_undrainable(workspace.topology, nodes)
        if options.applying:
            refuse_primaries(workspace, nodes, removing=False)
            refuse_last_copies(workspace, nodes)
    verb = "drain" if drained else "undrain"
    edit = partial(set_value, key=DRAINED, value="true") if drained else partial(remove_value, key=DRAINED)
    to_change = [node for node in nodes if workspace.topology.nodes[node].drained != drained]
    refusal = Refusal(f"{names} cannot be {verb}ed", "drain fewer nodes, or undrain another node first")
    changed = prepare_change(workspace, nodes, lambda text: reduce(edit, to_change, text), refusal)
    if unchanged := [node for node in nodes if changed.topology.nodes[node].drained != drained]:
        reason = f"{unchanged[0]} inherits `drained` from a YAML anchor or from `node_defaults`"
        raise ClusterError(refusal.message, why=reason, hint=f"change it in {changed.path}", code=Exit.USAGE)
    result = Result(verb, nodes)
    if options.applying:
        confirm_secrets(workspace)
    write_and_apply(workspace, changed, replace(options, applying=False), result)
    if options.applying and not options.dry:
        if drained:
            drain_first(names, options)
        apply_topology(options, result)
    return result


def drain_first(names: str, options: Options) -> None:
    """Change the load balancers before all other nodes, whose changes can be slow or fail.

    If that fails, the caller still applies the whole topology. The load balancers may need its other changes.
    """
    try:
        direct_traffic(Workspace.open(options.cluster), options)
    except ClusterError as error:
        tell(f"not drained yet: {error.what}; applying the whole topology")
    else:
        tell(f"drained: {names}; applying the rest of the topology")
