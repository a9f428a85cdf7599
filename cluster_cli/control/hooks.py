"""Load the code that services declare for the hooks in contract/hooks.py. Most of it is slow to import."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from pkgutil import resolve_name
from typing import Any

from cluster_cli.contract.document import Document
from cluster_cli.contract.hooks import Hook
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology


@dataclass(frozen=True)
class JobBench:
    """How `cluster bench` measures a service's nodes by jobs.

    Attributes:
        targets: Returns the description and the nodes of each target, by a name that begins with the service's.
        states: Returns each node's state in a status. Only nodes that are "idle" are measured.
        measure: Given the nodes and the size of the jobs, returns the rows of `nodes` and of `links`.
    """

    targets: Callable[[Topology], Mapping[str, tuple[str, tuple[str, ...]]]]
    states: Callable[[Document], Mapping[str, str]]
    measure: Callable[[Run, Sequence[str], int], dict[str, Any]]


@dataclass(frozen=True)
class OwnVersion:
    """How `cluster upgrade` changes the field `version` in a service's section, one node at a time.

    Attributes:
        example: A valid version.
        first_nodes: Returns the nodes that must come before the others. Raises ClusterError without the section.
        running: Given the topology with the new version, and a status, returns each node's version. Raises
            ClusterError if the step is not safe.
        variables: With these, the service's stage changes the version of a node. Without them, it does not.
    """

    title: str
    example: str
    first_nodes: Callable[[Workspace], Collection[str]]
    running: Callable[[Topology, Document], Mapping[str, str]]
    variables: Mapping[str, Any]


def hooks(hook: Hook, names: Collection[str]) -> dict[str, Any]:
    """Return the code of each of these services that has a hook, by the service's name."""
    return {
        service.name: resolve_name(f"{__package__}.{service.hooks[hook]}")
        for service in SERVICES
        if hook in service.hooks and service.name in names
    }


def hooks_in(workspace: Workspace, hook: Hook) -> dict[str, Any]:
    """Return the code of each service of a cluster that has a hook."""
    roles = workspace.inventory.groups().keys()
    return hooks(hook, {service.name for service in SERVICES if roles & service.roles})
