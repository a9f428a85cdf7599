"""Check whether nodes can be drained or removed, based on what they do for clients and whether they respond."""

from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.document import node_reachability
from cluster_cli.control.database.replace import refuse_running_servers
from cluster_cli.nodes import contact, ssh
from cluster_cli.operations.removed_nodes import removed_nodes
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.upgrade.losses import refuse_removed_backups
from cluster_cli.operations.upgrade.safety import reason_needed
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.history import rundir
from cluster_cli.services.backup.status import STATUS as BACKUPS
from cluster_cli.topology.model import Topology


def refuse_undrainable(topology: Topology, nodes: Sequence[str]) -> None:
    """Raise ClusterError if a node has nothing to drain, because no load balancer sends it requests."""
    serving = {node for group in cluster_of(topology).members() if group.is_drainable for node in group.nodes}
    if idle := [node for node in nodes if node not in serving]:
        reason = "no load balancer sends it requests, and it holds no virtual IP"
        raise ClusterError(f"{idle[0]} cannot be drained", why=reason, hint="see: cluster graph")


def refuse_last_copies(workspace: Workspace, nodes: Sequence[str]) -> None:
    """Raise ClusterError if a drain would stop a copy of data that no other node could stand in for."""
    groups = (
        group for group in cluster_of(workspace.topology).members() if group.drained_by and group.has_replicas
    )
    affected = [(group, node) for group in groups for node in nodes if node in group.nodes]
    if not affected:
        return
    document = gather(workspace.topology, workspace.inventory)
    for group, node in affected:
        if reason := reason_needed(group, document, node, replacing=False):
            raise ClusterError(f"{node} cannot be drained now", why=reason, hint="see: cluster status")


def refuse_primaries(workspace: Workspace, nodes: Sequence[str], *, removing: bool) -> None:
    """Raise ClusterError if one of the nodes is the primary of a database or cache.

    With `removing`, the error is also raised if no node of that database or cache accepts writes. In that state,
    a node in `nodes` might have the last copy of the data.
    """
    members = cluster_of(workspace.topology).members()
    affected = [group for group in members if group.state and set(nodes) & set(group.nodes)]
    affected = [group for group in affected if removing or not group.drained_by]
    if not affected:
        return
    document = gather(workspace.topology, workspace.inventory)
    for group in affected:
        primary = group.primary(document)
        if primary in nodes:
            raise ClusterError(
                f"{primary} is the primary of {group.name}",
                why="writes would be interrupted; nothing was changed",
                hint=f"switch to another primary first: cluster switchover {group.name}",
            )
        row = group.status_entry(document)
        if removing and not row.get("writable", primary) and not row.get("read_only_site"):
            raise ClusterError(
                f"{' and '.join(nodes)} may have the last copy of {group.name}",
                why="none of its nodes accepts writes at the moment; nothing was changed",
                hint="see: cluster status",
            )


def refuse_backup_nodes(workspace: Workspace, nodes: Sequence[str]) -> None:
    """Raise ClusterError if these nodes store backups, and no other node has backups that passed restore tests."""
    backup = workspace.topology.backup
    if backup and {*nodes} & {*backup.nodes}:
        document = gather(workspace.topology, workspace.inventory)
        refuse_removed_backups(BACKUPS.of(document), node_reachability(document), nodes)


def unreachable_machines(workspace: Workspace, nodes: Sequence[str]) -> dict[str, str]:
    """Return the SSH error of each unreachable machine.

    Raises ClusterError if SSH fails but other nodes can still reach the machine's database server. That server
    could still accept writes.
    """
    hosts = [workspace.host(node) for node in nodes]
    results = ssh.on_all(hosts, lambda host: ssh.run(host, "true", timeout=10, options=("ConnectTimeout=3",)))
    unreachable = {node: contact.error_line(result) for node, result in results.items() if not result.reached}
    refuse_running_servers(workspace, unreachable)
    return unreachable


def were_removed_earlier(workspace: Workspace, nodes: Sequence[str]) -> bool:
    """Return whether earlier commands removed these nodes from the topology. Unfinished commands count too."""
    runs = rundir.newest_first(workspace.paths.state)
    removed = {name for run in runs for name in run.facts().get("args", {}).get("removed", ())}
    return bool(nodes) and set(nodes) <= removed | set(removed_nodes(workspace))
