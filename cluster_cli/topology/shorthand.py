"""Expand the shorthand of a topology file: ranges of nodes, `node_defaults`, and `x-` keys for YAML anchors.

An expanded value keeps the position of its shorthand in the file, so that messages point to the right line.
"""

from dataclasses import replace
from typing import Annotated, Any, get_origin

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import KEY, NODE
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.ranges import RANGE, add_to_address, expand
from cluster_cli.topology.references import field_types, has_mark, inner_types, without_none
from cluster_cli.topology.syntax import Parts, Position, Tree, read

EXTENSION = "x-"  # top-level keys for anchors, as in Compose files
DEFAULTS = "node_defaults"
# In a range of nodes, these fields increase by one from node to node.
COUNTED = {"address", "ipv6_address", "addresses"}
LocatedProblems = list[tuple[Position, Problem]]


def read_expanded(text: str) -> tuple[Tree, LocatedProblems]:
    """Return the tree of a file with expanded shorthand, and the problems that did not stop the parser.

    Raises UnreadableError if the text cannot be parsed.
    """
    tree, problems = read(text)
    expanded_tree, range_problems = expanded(tree)
    return expanded_tree, [*problems, *range_problems]


def expanded(tree: Tree) -> tuple[Tree, LocatedProblems]:
    """Return the tree with expanded shorthand, and the problems of ranges."""
    if not isinstance(tree.plain, dict):
        return tree, []
    without_extensions = Tree.of(
        {key: part for key, part in tree.parts.items() if not str(key).startswith(EXTENSION)}
    )
    ranges = Ranges()
    return with_defaults(ranges.value(without_extensions, Topology, ())), ranges.problems


def with_defaults(tree: Tree) -> Tree:
    """Return the tree with node_defaults merged into every node. A node's own settings have priority."""
    nodes = tree.parts.get("nodes")
    if DEFAULTS not in tree.parts or nodes is None or not isinstance(nodes[1].plain, dict):
        return tree
    defaults = tree.parts[DEFAULTS][1]
    with_settings = {name: (position, node.over(defaults)) for name, (position, node) in nodes[1].parts.items()}
    return Tree.of({**tree.parts, "nodes": (nodes[0], Tree.of(with_settings))})


class Ranges:
    """Expands ranges wherever the type of a field is the name of a node."""

    def __init__(self) -> None:
        self.problems: LocatedProblems = []

    def value(self, tree: Tree, kind: Any, path: FieldPath) -> Tree:
        """Return a value with expanded ranges. `kind` is the type of the value."""
        kind = without_none(kind)
        if not (has_mark(kind, NODE) or has_mark(kind, KEY)):
            return tree
        if isinstance(kind, type) and issubclass(kind, Model) and isinstance(tree.plain, dict):
            types = field_types(kind)
            parts = {
                key: (position, self.value(part, types[str(key)], (*path, key)) if key in types else part)
                for key, (position, part) in tree.parts.items()
            }
            return Tree.of(parts)
        inner = inner_types(kind)
        if isinstance(tree.plain, dict) and len(inner) == 2:
            return self.mapping(tree, *inner, path)
        return self.sequence(tree, inner[0], path) if isinstance(tree.plain, list) and inner else tree

    def sequence(self, tree: Tree, kind: Any, path: FieldPath) -> Tree:
        """Return a list with expanded ranges."""
        entries: list[tuple[Position, Tree]] = []
        for number, (position, part) in tree.parts.items():
            if is_node(kind) and isinstance(part.plain, str) and RANGE.search(part.plain):
                names = self.names(part.plain, position, (*path, number))
                entries += [(position, Tree(name)) for name in names]
            else:
                entries.append((position, self.value(part, kind, (*path, number))))
        return Tree([part.plain for _, part in entries], tree.size, dict(enumerate(entries)))

    def mapping(self, tree: Tree, key_kind: Any, kind: Any, path: FieldPath) -> Tree:
        """Return a map with expanded ranges in its keys. The entry of a single node overrides that of a range."""
        parts: Parts = {}
        for key, (position, part) in tree.parts.items():
            names = self.names(str(key), position, (*path, key)) if is_node(key_kind) else [str(key)]
            for number, name in enumerate(names):
                settings = (
                    self.one_of(part, number, len(names), position, (*path, key)) if len(names) > 1 else part
                )
                entry = replace(
                    self.value(settings, kind, (*path, name)), written=str(key) if len(names) > 1 else ""
                )
                parts[name] = (
                    self.overlaid(parts[name], (position, entry), name, path)
                    if name in parts
                    else (position, entry)
                )
        return Tree.of(parts)

    def overlaid(
        self, old: tuple[Position, Tree], new: tuple[Position, Tree], name: str, path: FieldPath
    ) -> tuple[Position, Tree]:
        """Merge the settings that a node gets from a range with its own, which have priority.

        If both entries come from ranges, the overlap is recorded as a problem.
        """
        (first, one), (position, other) = old, new
        if one.written and other.written:
            what = f"{name} is also in {one.written} in line {first.line}"
            self.problems.append(
                (position, Problem((*path, other.written), what, "write ranges that do not overlap"))
            )
            return old
        return (position, other.over(one)) if one.written else (first, one.over(other))

    def names(self, text: str, position: Position, path: FieldPath) -> list[str]:
        """Return the names in a range, or the text itself. Add a problem if the range is not valid."""
        try:
            return expand(text)
        except ValueError as error:
            self.problems.append((position, Problem(path, str(error), "such as web[1:20]")))
            return [text]

    def one_of(
        self, tree: Tree, number: int, count: int, position: Position, path: FieldPath, inside: FieldPath = ()
    ) -> Tree:
        """Return the settings of one node in a range.

        The node has the index `number` among `count` nodes. Its addresses are increased by `number`. A range
        inside the settings must have `count` values, of which the node gets the one at its index.
        """
        if tree.parts:
            parts = {
                key: (at, self.one_of(part, number, count, at, (*path, key), (*inside, key)))
                for key, (at, part) in tree.parts.items()
            }
            return Tree.of(parts) if isinstance(tree.plain, dict) else Tree.listed(parts)
        if not isinstance(tree.plain, str):
            return tree
        if RANGE.search(tree.plain):
            texts = self.names(tree.plain, position, path)
            if len(texts) != count and number == 0:
                what = f"{tree.plain} stands for {len(texts)} values, but the range has {count} nodes"
                self.problems.append((position, Problem(path, what, "write ranges of the same length")))
            return Tree(texts[min(number, len(texts) - 1)])
        return Tree(add_to_address(tree.plain, number)) if COUNTED.intersection(inside[:1]) else tree


def is_node(kind: Any) -> bool:
    """Return whether the values of this type are node names."""
    return get_origin(kind) is Annotated and bool(
        {NODE, KEY} & {mark for mark in kind.__metadata__ if isinstance(mark, str)}
    )
