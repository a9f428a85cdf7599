"""Edit nodes in the topology file. Refuse if the result is invalid, or if the edit affects other nodes too."""

import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import IPv4Address
from pathlib import Path

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import read_text
from cluster_cli.render import edit
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.overrides import as_one_file, edit_own_file
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs import lock
from cluster_cli.topology.addresses import cluster_addresses, separate_addresses, traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.virtual_ips import NETWORK_NAMES
from cluster_cli.topology.walks import networks


@dataclass(frozen=True)
class Refusal:
    """The texts of the error that is raised if the changed topology is not valid.

    Attributes:
        message: The sentence that says what cannot be done.
        hint: The next step for the user.
    """

    message: str
    hint: str


@dataclass(frozen=True)
class TopologyChange:
    """A change to the topology file that has not been written yet.

    `old` and `new` are the file's text before and after the change.
    """

    path: Path
    old: str
    new: str
    topology: Topology

    @property
    def diff(self) -> str:
        """The changed lines as a diff; empty if there are none."""
        return edit.format_diff(self.old, self.new, self.path.name)

    def write(self, lock_path: Path) -> None:
        """Replace the file. Raises ClusterError if a run is active, or if the file changed after it was read."""
        with lock.held(lock_path, "node"):
            if read_text(self.path) != self.old:
                hint = "run the command again"
                raise ClusterError(f"{self.path} was changed while this command ran", hint=hint, code=Exit.USAGE)
            edit.replace_file(self.path, self.new)


def prepare_change(
    workspace: Workspace, nodes: Sequence[str], edit_text: Callable[[str], str], refusal: Refusal
) -> TopologyChange:
    """Return the changed topology file, without writing it.

    Raises ClusterError with all reasons if the result would not be valid, or if it would change other nodes.

    Args:
        nodes: The nodes that are meant to change.
        edit_text: A function that takes the old text of the file and returns the new text.
        refusal: The texts for the error.
    """
    path = Path(os.path.realpath(workspace.paths.topology))
    old = read_text(path)

    def edit_and_pin(text: str) -> str:
        text = edit_text(text)
        edited = parse_or_refuse(text, path, refusal)
        for node, address in addresses_to_pin(workspace.topology, edited, nodes).items():
            text = set_value(text, node, "address", address)
        for node, addresses in separate_addresses_to_pin(workspace.topology, edited, nodes).items():
            text = set_value(text, node, "addresses", f"{{{addresses}}}")
        return text

    new = edit_own_file(old.replace("\r\n", "\n"), workspace.paths.topology, edit_and_pin)
    topology = parse_or_refuse(new, workspace.paths.topology, refusal)
    if others := other_changed_nodes(workspace.topology, topology, nodes):
        reason = (
            f"{', '.join(others)} would also change, for example through a YAML anchor or an automatic address"
        )
        raise ClusterError(refusal.message, why=reason, hint=f"edit {path}, then: cluster up", code=Exit.USAGE)
    return TopologyChange(path, old, new.replace("\n", "\r\n") if "\r\n" in old else new, topology)


def whole_text(workspace: Workspace) -> str:
    """Return the topology as one text, with what it inherits, for finding where it names a node."""
    return as_one_file(read_text(workspace.paths.topology).replace("\r\n", "\n"), workspace.paths.topology)


def write_addresses(workspace: Workspace, addresses: Mapping[str, IPv4Address]) -> Workspace:
    """Write the addresses that a platform has chosen into the topology file. Return the workspace with them."""

    def edit_text(text: str) -> str:
        for node, address in addresses.items():
            text = set_value(text, node, "address", str(address))
        return text

    listed = ", ".join(f"{node} {address}" for node, address in addresses.items())
    refusal = Refusal(f"the machines' addresses cannot be used: {listed}", "correct the topology, and repeat")
    prepare_change(workspace, list(addresses), edit_text, refusal).write(workspace.paths.lock)
    tell(f"addresses written to {workspace.paths.topology}: {listed}")
    # The caller's topology may differ from the file, for example in a node that is drained for a moment.
    nodes = workspace.topology.nodes
    changed = {node: nodes[node].model_copy(update={"address": address}) for node, address in addresses.items()}
    return replace(workspace, topology=workspace.topology.model_copy(update={"nodes": nodes | changed}))


def parse_or_refuse(text: str, path: Path, refusal: Refusal) -> Topology:
    """Parse the changed topology. Raises ClusterError with the reasons if it is not valid."""
    try:
        return parse(text, path)
    except TopologyError as error:
        reasons = "\n         ".join(str(problem) for _, problem in error.problems)
        raise ClusterError(refusal.message, why=reasons, hint=refusal.hint, code=Exit.USAGE) from None


def addresses_to_pin(before: Topology, after: Topology, nodes: Sequence[str]) -> dict[str, str]:
    """Return the addresses to write into the topology, so that nodes other than `nodes` keep their addresses.

    A lab assigns addresses automatically, so an edit can change the addresses of other nodes. The result maps each
    such node to its current address.
    """
    new = cluster_addresses(after)
    return {
        name: str(address)
        for name, address in cluster_addresses(before).items()
        if name in new and name not in nodes and new[name] != address
    }


def separate_addresses_to_pin(before: Topology, after: Topology, nodes: Sequence[str]) -> dict[str, str]:
    """Like `addresses_to_pin`, for the separate networks. Each value has the entries of the field `addresses`."""
    pinned = {}
    for name in (name for name in before.nodes if name in after.nodes and name not in nodes):
        old, new = (
            {key: it for key, _ in networks(topology) if (it := separate_addresses(topology, key).get(name))}
            for topology in (before, after)
        )
        if old != new:
            pinned[name] = ", ".join(f"{network}: {address}" for network, address in old.items())
    return pinned


def other_changed_nodes(before: Topology, after: Topology, nodes: Sequence[str]) -> list[str]:
    """Return the nodes whose settings or addresses change, except for those in `nodes`."""

    def settings(topology: Topology, name: str) -> object:
        addresses = [traffic_addresses(topology, network).get(name) for network in NETWORK_NAMES]
        return topology.nodes[name].model_copy(update={"address": None, "addresses": None}), addresses

    others = [name for name in before.nodes if name in after.nodes and name not in nodes]
    return [name for name in others if settings(before, name) != settings(after, name)]
