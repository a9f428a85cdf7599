"""Move a group of Pacemaker to another node."""

from dataclasses import dataclass
from shlex import join

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.commands import Control
from cluster_cli.control.live import (
    Live,
    ProgressReporter,
    RoleApplier,
    collect_outcomes,
    ignore_progress,
    refuse_to_apply,
)
from cluster_cli.control.pacemaker.drbd import LiveDrbd, Rejoin, instances, refuse_outdated_copy
from cluster_cli.control.plan import Plan, refusal_error, refuse_unknown_nodes
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.pacemaker.status import PROGRAM, QUERY, PacemakerRow, describe_cluster
from cluster_cli.topology.pacemaker import Pacemaker

QUERY_SECONDS = 20.0
MOVE_SECONDS = 86400.0  # the program on the node gives up if Pacemaker makes no progress


@dataclass(frozen=True)
class LiveGroup(Live):
    """A group that runs on one node."""

    kind, stage = "group", "pacemaker"
    name: str
    pacemaker: Pacemaker
    workspace: Workspace
    report: ProgressReporter = ignore_progress
    apply: RoleApplier = refuse_to_apply

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes that may run the group."""
        return self.pacemaker.nodes_of(self.pacemaker.groups[self.name])

    def state(self) -> PacemakerRow:
        """Return the state of the cluster."""
        outcomes = collect_outcomes(self, self.pacemaker.nodes, QUERY, QUERY_SECONDS)
        return describe_cluster(self.workspace.topology, outcomes)


def groups(workspace: Workspace) -> list[LiveGroup]:
    """Return the groups that can be moved."""
    pacemaker = workspace.topology.pacemaker
    return [LiveGroup(name, pacemaker, workspace) for name in pacemaker.moving_groups] if pacemaker else []


class Switchover:
    """Stops a group on its node, and then starts it on another."""

    def make_plan(self, live: LiveGroup, to: str | None) -> Plan:
        """Return a plan that names the new node. Raises ClusterError if no node can take the group."""
        refuse_unknown_nodes(live, *([to] if to else []))
        state = live.state()
        group = state["resources"].get(live.name, {"state": "unknown", "nodes": [], "members": []})
        barred = {
            row["node"] for row in state["failures"] if row["barred"] and row["resource"] in group["members"]
        }
        notes = dict.fromkeys(barred, ", but the group failed there") | dict.fromkeys(group["nodes"], ", runs it")
        lines = tuple(f"{node}: {state['nodes'][node]}{notes.get(node, '')}" for node in live.nodes)
        if group["state"] != "running" or state["unfenced"]:
            raise refusal_error(f"{live.name} is not running normally", "its nodes:", "see: cluster status", lines)
        if to in group["nodes"]:
            raise refusal_error(
                f"{live.name} already runs on {to}", "there is nothing to do", "see: cluster status"
            )
        able = [
            node for node in ([to] if to else live.nodes) if state["nodes"][node] == "online" and node not in notes
        ]
        if not able:
            message = f"{to or 'no other node'} can{'not' if to else ''} take {live.name} now"
            raise refusal_error(message, "its nodes:", "see: cluster status", lines)
        if (disk := live.pacemaker.groups[live.name].filesystem) and disk.drbd:
            refuse_outdated_copy(live.workspace, disk.drbd, able[0])
        return Plan(able[0], f"stop {live.name} on {group['nodes'][0]}, and start it on {able[0]}", lines)

    def carry_out(self, live: LiveGroup, plan: Plan) -> None:
        """Move the group."""
        result = live.run(plan.node, f"{PROGRAM} {join(['move', live.name, plan.node])}", seconds=MOVE_SECONDS)
        if result.rc:
            message = f"{live.name} does not run on {plan.node}"
            raise ClusterError(message, why=result.err.strip(), hint="see: cluster status")
        live.report("", f"{live.name} now runs on {plan.node}")


PACEMAKER = Control[LiveGroup, LiveGroup](LiveGroup.kind, instances=groups, commands={"switchover": Switchover()})
DRBD = Control[LiveDrbd, LiveDrbd](LiveDrbd.kind, instances=instances, commands={"rejoin": Rejoin()})
