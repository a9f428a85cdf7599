"""Decide what a run does with Kubernetes, from what its nodes have reported. This module does no I/O."""

from collections.abc import Mapping, Sequence
from typing import Any, Literal

from cluster_cli.base.errors import ClusterError
from cluster_node.kubernetes.versions import numbers

States = Mapping[str, Mapping[str, Any]]  # the answers to the step "look"; a node that is not in the run has none


def holders(states: States, control_plane: Sequence[str]) -> list[str]:
    """Return the nodes that have the cluster's data."""
    return [node for node in control_plane if states.get(node, {}).get("joined")]


def acting_node(states: States, control_plane: Sequence[str]) -> str:
    """Return the node that changes the cluster for all; empty if the run has no node of the control plane."""
    return next(iter([*holders(states, control_plane), *(node for node in control_plane if node in states)]), "")


def running_versions(states: States, control_plane: Sequence[str]) -> list[str]:
    """Return the versions of the control plane, the oldest first."""
    return sorted({states[node]["version"] for node in holders(states, control_plane)} - {""}, key=numbers)


def version_of(node: str, states: States, settings: Mapping[str, Any]) -> str:
    """Return a node's version after the run. Only an upgrade changes it; a new node gets the cluster's."""
    if states[node]["joined"] and states[node]["version"]:
        return str(settings["version"] if settings["upgrade"] else states[node]["version"])
    return next(iter(running_versions(states, settings["control_plane"])), str(settings["version"]))


def beginning(states: States, control_plane: Sequence[str], start: str) -> Literal["runs", "create", "wait"]:
    """Return whether the cluster runs, must be created, or waits for a restore. Raises ClusterError if it is lost.

    Args:
        start: "empty" or "restore" if the user has said what a control plane without data should do. "lost"
            if it has backups.
    """
    if holders(states, control_plane) or not states.keys() >= {*control_plane}:
        return "runs"  # perhaps on a node that was not asked
    if start in ("empty", "restore"):
        return "wait" if start == "restore" else "create"
    if (members := [node for node, state in states.items() if state["joined"]]) or start == "lost":
        evidence = f"{', '.join(members)} had joined the cluster" if members else "it has backups"
        raise ClusterError(
            f"no node of the control plane has data, but {evidence}",
            hint="the nodes are ready for: cluster restore kubernetes --to cluster; "
            "or lose all objects and pods: cluster up --start-empty kubernetes",
        )
    return "create"
