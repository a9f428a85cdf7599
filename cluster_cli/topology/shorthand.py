"""Expand the shorthand of a topology file: ranges of nodes, `node_defaults`, and `x-` keys for YAML anchors.

A range such as `web[1:3]` stands for the nodes web1, web2 and web3. Each expanded value records where its
shorthand is in the file, so that error messages point to the right line.
"""

from dataclasses import replace
from functools import cache
from typing import Any

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import NODE_KEY_MARK, NODE_MARK
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.ranges import RANGE, add_to_address, count_names, expand
from cluster_cli.topology.references import field_types, has_mark, inner_types, is_node_type, without_none
from cluster_cli.topology.size import Size
from cluster_cli.topology.syntax import Parts, Position, Tree, read

EXTENSION_PREFIX = "x-"  # top-level keys with this prefix only hold YAML anchors, as in Compose files
DEFAULTS_KEY, MACHINE_KEY = "node_defaults", "machine"
# In a range of nodes, the addresses in these fields increase by one for each node.
INCREMENTED_FIELDS = {"address", "ipv6_address", "addresses"}
LocatedProblems = list[tuple[Position, Problem]]


def read_expanded(text: str) -> tuple[Tree, LocatedProblems]:
    """Parse the text and expand its ranges. Return the tree, and the problems that did not stop the parser.

    Raises UnreadableError if the text cannot be parsed.
    """
    tree, problems = read(text)
    expanded_tree, range_problems = expand_ranges(tree)
    return expanded_tree, [*problems, *range_problems]


def expand_ranges(tree: Tree) -> tuple[Tree, LocatedProblems]:
    """Return the tree with expanded ranges and without `x-` keys, and the problems that were found in ranges.

    Raises UnreadableError if the result would be too large.
    """
    if not isinstance(tree.plain, dict):
        return tree, []
    without_extensions = Tree.from_map(
        {key: part for key, part in tree.parts.items() if not str(key).startswith(EXTENSION_PREFIX)}
    )
    check_size(without_extensions)
    expander = RangeExpander()
    return expander.expand_value(without_extensions, Topology, ()), expander.problems


def check_size(tree: Tree) -> None:
    """Raise UnreadableError if the ranges and `node_defaults` of a topology expand to more than the limits."""
    size = Size()
    size.add(tree, Topology)
    if DEFAULTS_KEY in tree.parts and "nodes" in tree.parts:
        nodes = sum(count_names(str(key)) for key in tree.parts["nodes"][1].parts)
        size.add(tree.parts[DEFAULTS_KEY][1], None, (DEFAULTS_KEY,), nodes)


def with_defaults(tree: Tree) -> Tree:
    """Return the tree with node_defaults merged into every node. A node's own settings have priority."""
    nodes = tree.parts.get("nodes")
    if DEFAULTS_KEY not in tree.parts or nodes is None or not isinstance(nodes[1].plain, dict):
        return tree
    defaults = tree.parts[DEFAULTS_KEY][1]
    with_settings = {
        name: (position, over_defaults(node, defaults)) for name, (position, node) in nodes[1].parts.items()
    }
    return Tree.from_map({**tree.parts, "nodes": (nodes[0], Tree.from_map(with_settings))})


def over_defaults(node: Tree, defaults: Tree) -> Tree:
    """Return a node with the defaults. Only `machine` is merged field by field, so a size keeps the image."""
    merged = node.merged_over(defaults)
    if MACHINE_KEY not in node.parts or MACHINE_KEY not in defaults.parts:
        return merged
    position, machine = node.parts[MACHINE_KEY]
    with_machine = Tree.from_map({MACHINE_KEY: (position, machine.merged_over(defaults.parts[MACHINE_KEY][1]))})
    return replace(with_machine.merged_over(merged), range_key=node.range_key)


class RangeExpander:
    """Expands the ranges in all fields that hold node names."""

    def __init__(self) -> None:
        self.problems: LocatedProblems = []
        self.expand = cache(expand)  # every node of a range asks for the same ranges in its settings

    def expand_value(self, tree: Tree, annotation: Any, path: FieldPath) -> Tree:
        """Return a value with expanded ranges. `annotation` is the type of the value."""
        annotation = without_none(annotation)
        if not (has_mark(annotation, NODE_MARK) or has_mark(annotation, NODE_KEY_MARK)):
            return tree
        if isinstance(annotation, type) and issubclass(annotation, Model) and isinstance(tree.plain, dict):
            types = field_types(annotation)
            parts = {
                key: (position, self.expand_value(part, types[str(key)], (*path, key)) if key in types else part)
                for key, (position, part) in tree.parts.items()
            }
            return Tree.from_map(parts)
        inner = inner_types(annotation)
        if isinstance(tree.plain, dict) and len(inner) == 2:
            return self.expand_mapping(tree, *inner, path)
        return self.expand_sequence(tree, inner[0], path) if isinstance(tree.plain, list) and inner else tree

    def expand_sequence(self, tree: Tree, item_type: Any, path: FieldPath) -> Tree:
        """Return a list with expanded ranges."""
        entries: list[tuple[Position, Tree]] = []
        for index, (position, part) in tree.parts.items():
            if is_node_type(item_type) and isinstance(part.plain, str) and RANGE.search(part.plain):
                names = self.expand_names(part.plain, position, (*path, index))
                entries += [(position, Tree(name)) for name in names]
            else:
                entries.append((position, self.expand_value(part, item_type, (*path, index))))
        return Tree([part.plain for _, part in entries], tree.size, dict(enumerate(entries)))

    def expand_mapping(self, tree: Tree, key_type: Any, value_type: Any, path: FieldPath) -> Tree:
        """Return a map with expanded ranges in its keys. A node's own settings override those from a range."""
        parts: Parts = {}
        for key, (position, part) in tree.parts.items():
            names = self.expand_names(str(key), position, (*path, key)) if is_node_type(key_type) else [str(key)]
            for index, name in enumerate(names):
                settings = (
                    self.node_settings(part, index, len(names), position, (*path, key)) if len(names) > 1 else part
                )
                entry = replace(
                    self.expand_value(settings, value_type, (*path, name)),
                    range_key=str(key) if len(names) > 1 else "",
                )
                parts[name] = (
                    self.merge_entries(parts[name], (position, entry), name, path, is_own=key == name)
                    if name in parts
                    else (position, entry)
                )
        return Tree.from_map(parts)

    def merge_entries(
        self, old: tuple[Position, Tree], new: tuple[Position, Tree], name: str, path: FieldPath, *, is_own: bool
    ) -> tuple[Position, Tree]:
        """Merge a node's individual settings with those that it gets from a range. The individual ones win.

        If both entries come from ranges, the overlap is recorded as a problem.
        """
        (old_position, old_tree), (new_position, new_tree) = old, new
        if old_tree.range_key and new_tree.range_key:
            message = f"{name} is also in the range {old_tree.range_key} in line {old_position.line}"
            self.problems.append(
                (new_position, Problem((*path, new_tree.range_key), message, "write ranges that do not overlap"))
            )
            return old
        return (
            (new_position, new_tree.merged_over(old_tree))
            if old_tree.range_key or is_own  # a range of one name has no `range_key`
            else (old_position, old_tree.merged_over(new_tree))
        )

    def expand_names(self, text: str, position: Position, path: FieldPath) -> list[str]:
        """Return the names in a range, or the text if it has no range. Record a problem for an invalid range."""
        try:
            return self.expand(text)
        except ValueError as error:
            self.problems.append((position, Problem(path, str(error), "write a range such as web[1:20]")))
            return [text]

    def node_settings(
        self, tree: Tree, index: int, count: int, position: Position, path: FieldPath, subpath: FieldPath = ()
    ) -> Tree:
        """Return the settings of one node in a range.

        The range has `count` nodes, and `index` is this node's place among them. The node's addresses are
        increased by `index`. If a setting is itself a range, it must have `count` values, and the node gets the
        value at `index`.
        """
        if tree.parts:
            parts = {
                key: (
                    part_position,
                    self.node_settings(part, index, count, part_position, (*path, key), (*subpath, key)),
                )
                for key, (part_position, part) in tree.parts.items()
            }
            return Tree.from_map(parts) if isinstance(tree.plain, dict) else Tree.from_list(parts)
        if not isinstance(tree.plain, str):
            return tree
        if RANGE.search(tree.plain):
            values = self.expand_names(tree.plain, position, path)
            if len(values) != count and index == 0:
                message = f"{tree.plain} expands to {len(values)} values, but the range has {count} nodes"
                self.problems.append((position, Problem(path, message, "write ranges of the same length")))
            return Tree(values[min(index, len(values) - 1)])
        return Tree(add_to_address(tree.plain, index)) if INCREMENTED_FIELDS.intersection(subpath[:1]) else tree
