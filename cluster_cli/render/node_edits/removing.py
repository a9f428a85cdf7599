"""Remove a node from `nodes`, and from all lists and fields that name it."""

import re

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.render.node_edits.references import (
    Reference,
    entry_indexes,
    find_references,
    format_pattern,
    may_be_empty,
    nodes_element,
    range_without,
)
from cluster_cli.render.node_edits.yaml_text import (
    Element,
    EntryPosition,
    find_key,
    parse_yaml,
    with_entries,
    with_entry,
    with_setting,
    without_entry,
)
from cluster_cli.topology.problems import format_key
from cluster_cli.topology.ranges import RANGE, add_to_address, as_range, expand
from cluster_cli.topology.shorthand import INCREMENTED_FIELDS

# In these sections, an entry is deleted when its last node is removed. Otherwise the entry would be left without
# `nodes`, and would then apply to all nodes.
DELETE_IF_NO_NODES = (("firewall", "open"), ("system", "repositories"))
ALL_IF_EMPTY = ("networks",)  # sections in which an empty list of nodes means all nodes
Scalars = list[tuple[str, Element]]


def remove(text: str, node: str) -> str:
    """Remove a node. Raises ClusterError if it is the only node of a service."""
    text = remove_references(text, node)
    while indexes := entry_indexes(nodes := nodes_element(text), node):
        entry = nodes.entries[indexes[-1]]
        if entry.name.scalar == node:
            text = without_entry(text, nodes, indexes[-1])
        else:
            parts = [
                subrange_entry(text, nodes, indexes[-1], unused_key(nodes, pattern))
                for pattern in range_without(entry.name.scalar, node)
            ]
            text = with_entries(text, nodes, indexes[-1], parts)
    return text


def unused_key(nodes: Element, pattern: str) -> str:
    """Return a part of a range as a key of `nodes`. A node that also has its own entry stays a range of one."""
    is_taken = any(entry.name.scalar == pattern for entry in nodes.entries)
    return re.sub(r"([0-9]+)(?=[^0-9]*$)", r"[\1:\1]", pattern) if is_taken else pattern


def remove_services(text: str, node: str, databases: tuple[str, ...]) -> str:
    """Remove a node from all services, but not from `nodes` and its networks.

    Args:
        databases: The databases whose data is on the node. To make `cluster up` stop the node's database server,
            the node is added to the `spares` (unused reserve nodes) of each of these databases.
    """
    text = remove_references(text, node, only_services=True)
    for name in databases:
        text = add_spare(text, name, node)
    return text


def remove_references(text: str, node: str, *, only_services: bool = False, below: tuple[str, ...] = ()) -> str:
    """Remove all references to a node. With `only_services`, it stays a spare, and stays on its networks.

    If `below` is given, only the references below that path are removed. Raises ClusterError if a list that
    needs at least one node would become empty.
    """

    def stays(reference: Reference) -> bool:
        is_spare = not reference.single and reference.path[-2] == "spares"
        return only_services and (is_spare or reference.path[0] == "networks")

    def matching_references() -> list[Reference]:
        inside = (reference for reference in find_references(text, node) if reference.path[: len(below)] == below)
        return [reference for reference in inside if not stays(reference)]

    if emptied_paths := [
        reference.path[:-1]
        for reference in matching_references()
        if expand(reference.pattern) == [node] and not positions_to_delete(reference)
    ]:
        fields = " and ".join(".".join(map(format_key, path)) for path in emptied_paths)
        raise ClusterError(
            f"{node} cannot be removed",
            why=f"it is the only node in {fields}",
            hint=f"add another node first (cluster node add NAME --like {node}), or remove what uses {node}",
            code=Exit.USAGE,
        )
    while remaining := matching_references():
        reference = remaining[0]
        if expand(reference.pattern) == [node]:
            text = delete_entry(text, positions_to_delete(reference))
        else:
            value = text[reference.entry.name.end : reference.entry.value.end]  # empty in a list
            entries = [
                format_pattern(pattern, reference.parent) + value
                for pattern in range_without(reference.pattern, node)
            ]
            text = with_entries(text, *reference.positions[-1], entries)
    return text


def positions_to_delete(reference: Reference) -> tuple[EntryPosition, ...]:
    """Return the entry that must be deleted to remove the reference, as the positions that lead to the entry.

    The result is empty if the reference is the only node in a list that must not become empty.
    """
    if reference.single:
        # The field `node` belongs to a backend server, which is deleted as a whole.
        return reference.positions[:-1] if reference.path[-1] == "node" else reference.positions
    if len(reference.parent.entries) > 1:
        return reference.positions
    if reference.path[:2] in DELETE_IF_NO_NODES:
        return reference.positions[:-2]
    return (
        reference.positions[:-1]
        if reference.path[0] not in ALL_IF_EMPTY and may_be_empty(reference.path[:-1])
        else ()
    )


def delete_entry(text: str, positions: tuple[EntryPosition, ...]) -> str:
    """Delete an entry, and also each enclosing map or list that would become empty."""
    while len(positions[-1][0].entries) == 1:
        positions = positions[:-1]
    return without_entry(text, *positions[-1])


def add_spare(text: str, database: str, node: str) -> str:
    """Add a node to the spares of a database."""
    position = find_key(parse_yaml(text), "databases")
    assert position
    position = find_key(position[0].entries[position[1]].value, database)
    assert position
    settings = position[0].entries[position[1]].value
    spares = find_key(settings, "spares")
    if spares is None:
        return with_setting(text, settings, f"spares: [{node}]")
    names = spares[0].entries[spares[1]].value.content
    return (
        with_entry(text, names, len(names.entries) - 1, node) if names.entries else with_setting(text, names, node)
    )


def subrange_entry(text: str, nodes: Element, index: int, pattern: str) -> str:
    """Return the entry in `nodes` for a part of a range. `pattern` is a smaller range or a single name."""
    entry = nodes.entries[index]
    names, part = expand(entry.name.scalar), expand(pattern)
    first, start = names.index(part[0]), entry.value.start
    settings = text[start : entry.value.end]
    for field, value in reversed(scalars(entry.value)):
        old = value.scalar
        if RANGE.search(old):
            new = slice_range(old, first, len(part))
        else:
            new = add_to_address(old, first) if field in INCREMENTED_FIELDS else old
        before, after = settings[: value.start - start], settings[value.end - start :]
        settings = before + text[value.start : value.end].replace(old, new) + after
    return format_pattern(pattern, nodes) + text[entry.name.end : start] + settings


def slice_range(values: str, first: int, count: int) -> str:
    """Return `count` values of a range, starting at index `first`. Raises ClusterError if they form no range."""
    ranges = as_range(expand(values)[first : first + count])
    if len(ranges) > 1:
        message, hint = f"the range {values} cannot be split", "list its nodes separately, then repeat the command"
        raise ClusterError(message, hint=hint, code=Exit.USAGE)
    return ranges[0]


def scalars(element: Element, field: str = "") -> Scalars:
    """Return the scalar values in a node's settings, each with the name of its top-level setting."""
    result: Scalars = []
    for entry in element.entries:
        name = field or entry.name.scalar
        result += scalars(entry.value, name) if entry.value.entries else [(name, entry.value)]
    return result
