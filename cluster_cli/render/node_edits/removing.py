"""Remove a node from `nodes`, and from all lists and fields that name it."""

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.render.node_edits.references import (
    Reference,
    may_be_empty,
    nodes_in,
    numbers_of,
    references,
    without_name,
    written,
)
from cluster_cli.render.node_edits.yaml_text import (
    Element,
    EntryPosition,
    find,
    read,
    with_entries,
    with_entry,
    with_setting,
    without,
)
from cluster_cli.topology.problems import label
from cluster_cli.topology.ranges import RANGE, add_to_address, as_range, expand
from cluster_cli.topology.shorthand import COUNTED

FOR_SOME_NODES = (("firewall", "open"), ("system", "repositories"))  # an entry without `nodes` is for all nodes
ALL_IF_EMPTY = ("networks",)  # sections in which an empty list of nodes means all nodes
Scalars = list[tuple[str, Element]]


def remove(text: str, node: str) -> str:
    """Remove a node. Raises ClusterError if a service would have no node."""
    text = remove_references(text, node)
    while numbers := numbers_of(nodes := nodes_in(text), node):
        entry = nodes.entries[numbers[-1]]
        if entry.name.word == node:
            text = without(text, nodes, numbers[-1])
        else:
            parts = [part_of_range(text, nodes, numbers[-1], word) for word in without_name(entry.name.word, node)]
            text = with_entries(text, nodes, numbers[-1], parts)
    return text


def remove_services(text: str, node: str, databases: tuple[str, ...]) -> str:
    """Remove a node from all services, but not from `nodes`.

    Args:
        databases: The databases whose data is on the node. The node becomes a spare of each, so that `cluster up`
            stops its database server.
    """
    text = remove_references(text, node, except_in="spares")
    for name in databases:
        text = add_spare(text, name, node)
    return text


def remove_references(text: str, node: str, *, except_in: str = "", below: tuple[str, ...] = ()) -> str:
    """Remove all references to a node, except for those in lists with the field name `except_in`.

    With `below`, only the references below this path are removed. Raises ClusterError if a list that needs at
    least one node would become empty.
    """

    def found() -> list[Reference]:
        inside = (each for each in references(text, node) if each.path[: len(below)] == below)
        return [each for each in inside if each.single or each.path[-2] != except_in]

    if alone := [
        each.path[:-1] for each in found() if expand(each.word) == [node] and not positions_to_delete(each)
    ]:
        fields = " and ".join(".".join(map(label, path)) for path in alone)
        raise ClusterError(
            f"{node} cannot be removed",
            why=f"it is the only node in {fields}",
            hint=f"add another one first (cluster node add NAME --like {node}), or remove what uses {node}",
            code=Exit.USAGE,
        )
    while remaining := found():
        each = remaining[0]
        if expand(each.word) == [node]:
            text = delete(text, positions_to_delete(each))
        else:
            value = text[each.entry.name.end : each.entry.value.end]  # empty in a list
            words = [written(word, each.parent) + value for word in without_name(each.word, node)]
            text = with_entries(text, *each.positions[-1], words)
    return text


def positions_to_delete(found: Reference) -> tuple[EntryPosition, ...]:
    """Return the path to the entry whose deletion removes the reference, as a tuple of positions.

    The result is empty if the reference cannot be removed, because its list must keep a node.
    """
    if found.single:
        return found.positions[:-1] if found.path[-1] == "node" else found.positions  # a server of a backend
    if len(found.parent.entries) > 1:
        return found.positions
    if found.path[:2] in FOR_SOME_NODES:
        return found.positions[:-2]
    return found.positions[:-1] if found.path[0] not in ALL_IF_EMPTY and may_be_empty(found.path[:-1]) else ()


def delete(text: str, positions: tuple[EntryPosition, ...]) -> str:
    """Delete an entry, and the maps and lists around it that would be empty."""
    while len(positions[-1][0].entries) == 1:
        positions = positions[:-1]
    return without(text, *positions[-1])


def add_spare(text: str, database: str, node: str) -> str:
    """Add a node to the spares of a database."""
    position = find(read(text), "databases")
    assert position
    position = find(position[0].entries[position[1]].value, database)
    assert position
    settings = position[0].entries[position[1]].value
    spares = find(settings, "spares")
    if spares is None:
        return with_setting(text, settings, f"spares: [{node}]")
    names = spares[0].entries[spares[1]].value.content
    return (
        with_entry(text, names, len(names.entries) - 1, node) if names.entries else with_setting(text, names, node)
    )


def part_of_range(text: str, nodes: Element, number: int, word: str) -> str:
    """Return the entry in `nodes` for a part of a range. The part, `word`, is a smaller range or a single name."""
    entry = nodes.entries[number]
    names, part = expand(entry.name.word), expand(word)
    first, start = names.index(part[0]), entry.value.start
    settings = text[start : entry.value.end]
    for field, value in reversed(scalars(entry.value)):
        old = value.word
        if RANGE.search(old):
            new = part_of_values(old, first, len(part))
        else:
            new = add_to_address(old, first) if field in COUNTED else old
        before, after = settings[: value.start - start], settings[value.end - start :]
        settings = before + text[value.start : value.end].replace(old, new) + after
    return written(word, nodes) + text[entry.name.end : start] + settings


def part_of_values(values: str, first: int, count: int) -> str:
    """Return a part of a range. Raises ClusterError if it cannot be written as a range."""
    found = as_range(expand(values)[first : first + count])
    if len(found) > 1:
        what, hint = f"the range {values} cannot be split", "write its nodes one by one, then repeat the command"
        raise ClusterError(what, hint=hint, code=Exit.USAGE)
    return found[0]


def scalars(element: Element, field: str = "") -> Scalars:
    """Return the values in the settings of a node, each with the setting that contains it."""
    found: Scalars = []
    for entry in element.entries:
        name = field or entry.name.word
        found += scalars(entry.value, name) if entry.value.entries else [(name, entry.value)]
    return found
