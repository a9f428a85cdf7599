"""Add nodes to a cluster: by name, or from an Ansible inventory or a Terraform state file."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.yaml_flow import format_flow
from cluster_cli.operations.machine_lists.notes import tell_note
from cluster_cli.operations.machine_lists.read import read_machine_list
from cluster_cli.operations.machine_lists.topology import node_entry, with_addresses
from cluster_cli.operations.rolling.changes import Options, Result, write_and_apply
from cluster_cli.operations.topology_change import Refusal, TopologyChange, prepare_change, whole_text
from cluster_cli.render.node_edits.adding import MACHINE_SSH_SETTINGS, add
from cluster_cli.render.node_edits.references import find_references
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.model import Topology
from cluster_cli.topology.ranges import add_to_address


@dataclass(frozen=True, kw_only=True)
class Addition(Options):
    """The request to add nodes.

    Attributes:
        nodes: The names of the new nodes. With `inventory`, the machines and groups to add; empty for all.
        like: An existing node whose services and settings the new nodes get.
        address: The address of the first new node. Further nodes get the next addresses.
        inventory: A file that lists machines with their addresses and SSH settings.
    """

    nodes: Sequence[str]
    like: str | None = None
    address: str | None = None
    site: str | None = None
    inventory: Path | None = None


def add_nodes(request: Addition) -> Result:
    """Add nodes to the cluster. Nodes that an interrupted command has added to the file are only set up."""
    workspace = Workspace.open(request.cluster)
    if request.inventory:
        refuse_created_nodes(workspace)
    if request.like:
        workspace.host(request.like)
    changed, nodes = (
        add_listed_nodes(workspace, request, request.inventory)
        if request.inventory
        else (add_named_nodes(workspace, request), request.nodes)
    )
    result = Result("add", nodes)
    write_and_apply(workspace, changed, request, result)
    return result


def add_named_nodes(workspace: Workspace, request: Addition) -> TopologyChange:
    """Return the change of the topology that adds the named nodes."""
    nodes, like, existing = request.nodes, request.like, workspace.topology.nodes
    first = {key: value for key, value in (("address", request.address), ("site", request.site)) if value}
    refuse_existing_nodes(workspace, nodes, first)
    # Give each new node the next address. `add_to_address` returns all other settings unchanged.
    entries = [
        (node, {key: add_to_address(value, number) for key, value in first.items()})
        for number, node in enumerate(nodes if nodes[0] not in existing else ())
    ]
    has_auto_addresses = workspace.topology.traits.assigns_addresses and not all(
        node.address for node in existing.values()
    )
    edit = partial(add_entries, entries, like, at_end=has_auto_addresses and not request.address)
    hint = "use --address for an existing machine, or correct the problems listed above"
    changed = prepare_change(workspace, nodes, edit, Refusal(f"{' and '.join(nodes)} cannot be added", hint))
    for reference in find_references(whole_text(workspace), like or ""):
        if reference.path[-1] == "node":
            entry = ".".join(map(str, reference.path[:-1]))
            tell(f"the topology entry {entry} refers to {like}, and was not copied")
    return changed


def add_listed_nodes(workspace: Workspace, request: Addition, source: Path) -> tuple[TopologyChange, list[str]]:
    """Return the change of the topology that adds the machines of `source`, and the names of the new nodes.

    If a node of the topology is missing from that file, the node stays in the topology.
    """
    settings = new_nodes(source, request.nodes, workspace.topology, request.like)
    if not settings:  # apply the topology anyway: the user may be retrying after a failure
        tell(f"every machine in {source} is already in {workspace.paths.topology}")
    site = {"site": request.site} if request.site else {}
    entries = [(node, {**entry, **site}) for node, entry in settings.items()]
    refusal = Refusal(
        f"the machines in {source} cannot be added", "name only some of the machines, or correct that file"
    )
    edit = partial(add_entries, entries, request.like, at_end=False)
    return prepare_change(workspace, list(settings), edit, refusal), list(settings)


def add_entries(
    entries: Sequence[tuple[str, Mapping[str, str]]], like: str | None, text: str, *, at_end: bool
) -> str:
    """Return the topology text with the new nodes and their settings. With `like`, each follows the one before."""
    for node, settings in entries:
        text = add(text, node, like, settings, at_end=at_end)
        like = node if like else None
    return text


def refuse_existing_nodes(workspace: Workspace, nodes: Sequence[str], settings: Mapping[str, str]) -> None:
    """Raise ClusterError if a name is already in use, unless the user is repeating an interrupted command."""
    existing = workspace.topology.nodes
    present = [node for node in nodes if node in existing]
    if present and (
        len(present) < len(nodes) or settings.get("address") not in (None, str(existing[nodes[0]].address))
    ):
        message = f"{present[0]} is already in {workspace.paths.topology}"
        raise ClusterError(message, hint="choose another name", code=Exit.USAGE)


def new_nodes(
    source: Path, requested: Sequence[str], topology: Topology, like: str | None
) -> dict[str, Mapping[str, str]]:
    """Return the settings of the machines that are not in the topology yet.

    SSH settings that `source` does not have are copied from the node `like`. If `requested` is empty, the function
    also reports the topology's nodes that are missing from `source`.
    """
    machines = read_machine_list(source, requested, tell_note)
    names = {machine.name for machine in machines}
    if not requested and (missing := [name for name in topology.nodes if name not in names]):
        tell(f"not in {source}, but kept in the topology: {', '.join(missing)}")
    new_machines = [machine for machine in machines if machine.name not in topology.nodes]
    new_machines = with_addresses(source, new_machines, tell_note)
    copied_ssh = (
        topology.nodes[like].ssh.model_dump(mode="json", exclude_none=True, exclude=MACHINE_SSH_SETTINGS)
        if like
        else {}
    )
    common = topology.ssh.model_copy(update=copied_ssh)
    entries = {machine.name: node_entry(machine, common) for machine in new_machines}
    if like and any("ssh" in entry for entry in entries.values()):
        # With `like`, each new node's entry starts as a copy of the entry that was added before it. Set `ssh` on
        # every new node, so that no node inherits the `ssh` settings of another new node.
        entries = {name: {**entry, "ssh": copied_ssh | entry.get("ssh", {})} for name, entry in entries.items()}
    return {name: {key: format_flow(value) for key, value in entry.items()} for name, entry in entries.items()}


def refuse_created_nodes(workspace: Workspace) -> None:
    """Raise ClusterError if the cluster's provider creates the nodes."""
    if workspace.topology.traits.creates_nodes:
        raise ClusterError(
            f"a {workspace.topology.traits.noun} creates its own nodes, so --inventory cannot be used",
            where=str(workspace.paths.topology),
            hint="cluster node add NODE",
            code=Exit.USAGE,
        )
