"""Wait for the copies of a DRBD resource, and bring a copy back with `cluster rejoin`."""

import time
from collections.abc import Collection
from dataclasses import dataclass
from shlex import join
from typing import Any

from cluster_cli.base.counts import format_size
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.live import (
    Live,
    ProgressReporter,
    RoleApplier,
    collect_outcomes,
    ignore_progress,
    refuse_to_apply,
)
from cluster_cli.control.plan import Plan, refusal_error, refuse_unknown_nodes
from cluster_cli.nodes.step_result import parse_step_result
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.pacemaker.drbd.resources import resources
from cluster_cli.services.pacemaker.drbd.status import (
    PROGRAM,
    QUERY,
    STOPPED,
    DrbdRow,
    copy_text,
    describe_resource,
    resync_text,
)

QUERY_SECONDS, STEP_SECONDS = 30.0, 1200.0
POLL_SECONDS = 2.0
STALL_SECONDS = 120.0  # longer than Pacemaker needs to notice that a copy has caught up
USABLE_DISKS = ("UpToDate", "Consistent", "Outdated")


@dataclass(frozen=True)
class LiveDrbd(Live):
    """A DRBD resource."""

    kind, stage = "DRBD resource", "pacemaker"
    name: str
    workspace: Workspace
    report: ProgressReporter = ignore_progress
    apply: RoleApplier = refuse_to_apply

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the two nodes."""
        return resources(self.workspace.topology)[self.name].nodes

    def state(self) -> DrbdRow:
        """Return the state of both copies."""
        return describe_resource(self.name, collect_outcomes(self, self.nodes, QUERY, QUERY_SECONDS))

    def step(self, node: str, step: str, *arguments: str) -> dict[str, Any]:
        """Run a step of the node's program, and return its result. Raises ClusterError if it fails."""
        result = self.run(node, f"{PROGRAM} {join([step, self.name, *arguments])}", seconds=STEP_SECONDS)
        hint = "fix the cause, then run the same command again"
        return parse_step_result(result, f"{node}: step `{step}` failed", f"{self.kind} {self.name}", hint)

    def wait_until_ready(self) -> DrbdRow:
        """Wait while the copies get closer to being ready, and return their last state."""
        previous, deadline = None, 0.0
        while not is_ready(state := self.state()) and not state["split_brain"]:
            if (progress := state["resync_bytes"]) != previous or not deadline:
                previous, deadline = progress, time.monotonic() + STALL_SECONDS
            elif time.monotonic() > deadline:
                break
            node = next(node for node, copy in state["copies"].items() if not copy["ready"])
            text = copy_text(state["copies"][node]) if progress is None else resync_text(state)
            self.report(node, f"waiting for its copy of {self.name}: {text}")
            time.sleep(POLL_SECONDS)
        return state


def is_ready(state: DrbdRow) -> bool:
    """Return whether the resource could fail over now."""
    return all(copy["ready"] for copy in state["copies"].values())


def evidence(state: DrbdRow) -> tuple[str, ...]:
    """Return one line about each copy."""
    return tuple(f"{node}: {copy_text(copy)}" for node, copy in state["copies"].items())


def instances(workspace: Workspace) -> list[LiveDrbd]:
    """Return all resources."""
    return [LiveDrbd(name, workspace) for name in resources(workspace.topology)]


def wait_for_copies(workspace: Workspace, reachable: Collection[str], report: ProgressReporter) -> None:
    """Wait for the resources whose nodes are both in service. The verification reports those that stay behind."""
    for name, resource in resources(workspace.topology).items():
        if all(node in reachable and not workspace.topology.nodes[node].drained for node in resource.nodes):
            LiveDrbd(name, workspace, report).wait_until_ready()


def refuse_outdated_copy(workspace: Workspace, name: str, node: str) -> None:
    """Raise ClusterError unless a node's copy could take over now."""
    if not (state := LiveDrbd(name, workspace).state())["copies"][node]["ready"]:
        progress = () if state["resync_bytes"] is None else (resync_text(state),)
        message = f"the copy of {name} on {node} cannot take over now"
        raise refusal_error(message, "its copies:", "see: cluster status", (*evidence(state), *progress))


class Rejoin:
    """Connects a copy again. After a split brain, it saves that copy, and lets the other overwrite it."""

    def make_plan(self, live: LiveDrbd, node: str, clone: bool = False) -> Plan:
        """Return the plan. Raises ClusterError if there is nothing to do, or if it could lose data."""
        refuse_unknown_nodes(live, node)
        if clone:
            hint = "remove it; DRBD knows which blocks differ"
            raise ClusterError("--clone does not apply to a DRBD resource", hint=hint, code=Exit.USAGE)
        state, other = live.state(), next(name for name in live.nodes if name != node)
        lines, copies = evidence(state), state["copies"]
        if absent := [name for name, copy in copies.items() if copy["role"] in (STOPPED, "unknown")]:
            message = f"{live.name} must run on both nodes, and may not on {absent[0]}"
            raise refusal_error(message, "its copies:", "start or undrain that node, then: cluster up", lines)
        if is_ready(state):
            raise refusal_error(f"{node} has all data of {live.name}", "there is nothing to do:", "", lines)
        if not state["split_brain"]:
            return Plan(node, f"connect {node} and {other}, and wait until the older copy has caught up", lines)
        if copies[other]["disk"] not in USABLE_DISKS:
            message, hint = f"{other} has no complete copy of {live.name}", f"cluster rejoin {other} {live.name}"
            raise refusal_error(message, "its copies:", hint, lines)
        room = live.step(node, "room")
        if room["needed"] > room["free"]:
            raise refusal_error(
                f"{node} has no room to save its copy of {live.name}",
                f"that needs {format_size(room['needed'])}, and {format_size(room['free'])} can be spared",
                f"free some space, or mount a larger file system at {room['folder']} on {node}",
            )
        stake = f"the changes that only {node} has will be removed from {live.name}, and kept in an image"
        if state["primary"] == node:
            stake += f"; its group stops, and starts on {other} without them"
        will = f"save the copy of {node} in {room['folder']}, and overwrite it with that of {other}"
        return Plan(node, will, lines, stake, {"winner": other})

    def carry_out(self, live: LiveDrbd, plan: Plan) -> None:
        """Connect the copies, and wait until they are the same."""
        if winner := plan.details.get("winner"):
            self.give_up_changes(live, plan.node, winner)
        else:
            live.on_all(live.nodes, lambda node: live.step(node, "connect"))
        if not is_ready(state := live.wait_until_ready()):
            raise ClusterError(
                f"{live.name} has a split brain" if state["split_brain"] else f"{plan.node} has not caught up",
                why="; ".join(evidence(state)),
                hint=f"see: cluster status, and: cluster exec -n {plan.node} -- journalctl -k -g drbd",
            )
        live.report("", f"both copies of {live.name} are up to date")

    def give_up_changes(self, live: LiveDrbd, node: str, winner: str) -> None:
        """Save a node's copy, and then start to overwrite it."""
        live.step(node, "retire", node)
        while (image := live.step(node, "save"))["left"]:
            live.report(node, f"saving its copy: {format_size(image['left'])} left")
        live.report("", f"saved on {node}; to see its files there: mount -o loop {image['path']} /mnt")
        live.step(winner, "connect")
        live.step(node, "discard", node)
