"""Change nodes in the topology file. Refuse if the result is invalid, or if other nodes would change too."""

import os
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.render import edit
from cluster_cli.render.load import TopologyError, content, parse
from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs import lock
from cluster_cli.topology.addresses import cluster_addresses, traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.virtual_ips import NETWORK_NAMES


@dataclass(frozen=True)
class Refusal:
    """The texts of the error that is raised if the changed topology is not valid.

    Attributes:
        what: The sentence that says what cannot be done.
        hint: The next step for the user.
    """

    what: str
    hint: str


@dataclass(frozen=True)
class Changed:
    """A changed topology file that is not written yet.

    `old` and `new` are its texts before and after the change.
    """

    path: Path
    old: str
    new: str
    topology: Topology

    @property
    def difference(self) -> str:
        """The changed lines as a diff; empty if there are none."""
        return edit.difference(self.old, self.new, self.path.name)

    def write(self, lock_path: Path) -> None:
        """Replace the file. Raises ClusterError if a run is active, or if the file was changed meanwhile."""
        with lock.held(lock_path, "node"):
            if content(self.path) != self.old:
                hint = "run the command again"
                raise ClusterError(f"{self.path} was changed meanwhile", hint=hint, code=Exit.USAGE)
            edit.replace(self.path, self.new)


def change(workspace: Workspace, nodes: Sequence[str], edited: Callable[[str], str], refusal: Refusal) -> Changed:
    """Return the changed topology file, without writing it.

    Raises ClusterError with all reasons if the result would not be valid, or if it would change other nodes.

    Args:
        nodes: The nodes that are meant to change.
        edited: A function that takes the old text of the file and returns the new text.
        refusal: The texts for the error.
    """
    path = Path(os.path.realpath(workspace.paths.topology))
    old = content(path)
    new = edited(old.replace("\r\n", "\n"))
    topology = parsed(new, refusal)
    for node, address in moved(workspace.topology, topology, nodes).items():
        new = set_value(new, node, "address", address)
    topology = parsed(new, refusal)
    if others := others_changed(workspace.topology, topology, nodes):
        why = f"{', '.join(others)} would also change, for example through a YAML anchor or an automatic address"
        raise ClusterError(refusal.what, why=why, hint=f"edit {path}, then: cluster up", code=Exit.USAGE)
    return Changed(path, old, new.replace("\n", "\r\n") if "\r\n" in old else new, topology)


def parsed(text: str, refusal: Refusal) -> Topology:
    """Return the topology in a text. Raises ClusterError with the reasons if it is not valid."""
    try:
        return parse(text)
    except TopologyError as error:
        reasons = "\n         ".join(str(problem) for _, problem in error.problems)
        raise ClusterError(refusal.what, why=reasons, hint=refusal.hint, code=Exit.USAGE) from None


def moved(before: Topology, after: Topology, nodes: Sequence[str]) -> dict[str, str]:
    """Return the current address of each other node whose automatic lab address would change."""
    new = cluster_addresses(after)
    return {
        name: str(address)
        for name, address in cluster_addresses(before).items()
        if name in new and name not in nodes and new[name] != address
    }


def others_changed(before: Topology, after: Topology, nodes: Sequence[str]) -> list[str]:
    """Return the other nodes whose settings or addresses change."""

    def settings(topology: Topology, name: str) -> object:
        at = [traffic_addresses(topology, network).get(name) for network in NETWORK_NAMES]
        return topology.nodes[name].model_copy(update={"address": None}), at

    others = [name for name in before.nodes if name in after.nodes and name not in nodes]
    return [name for name in others if settings(before, name) != settings(after, name)]
