"""Read YAML as a tree of plain values with their positions in the file.

This module builds the tree from the parser's events. It avoids ruamel's constructor, which stops at the first
duplicate key, expands aliases without a limit and converts dates to objects. The syntax is YAML 1.2 (core schema),
so `on` is text and not a boolean.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import Any

from ruamel.yaml import YAML
from ruamel.yaml.error import MarkedYAMLError, YAMLError
from ruamel.yaml.events import (
    AliasEvent,
    DocumentStartEvent,
    Event,
    MappingEndEvent,
    MappingStartEvent,
    ScalarEvent,
    SequenceEndEvent,
    SequenceStartEvent,
)

from cluster_cli.topology.fields import format_value
from cluster_cli.topology.problems import FieldPath, Problem, format_key

MAX_DEPTH = 32
MAX_VALUES = 100_000  # values are counted after aliases are expanded
NON_PRINTABLE = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\ud800-\udfff\ufeff\ufffe\uffff]")
KEYWORDS = {"null": None, "~": None, "": None, "true": True, "false": False}
SPELLINGS = {
    spelling: value for word, value in KEYWORDS.items() for spelling in (word, word.title(), word.upper())
}
INTEGER = re.compile(r"[-+]?(0|[1-9][0-9]{0,17})", re.ASCII)
FLOAT = re.compile(r"[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?", re.ASCII)
UNQUOTED_RANGE = re.compile(r"[\w.-]*(\[\w+:\w+\])[\w.-]*", re.ASCII)
LEADING_ZERO = re.compile(r"[-+]?0(o[0-7]+|x[0-9A-Fa-f]+|[0-9]+)", re.ASCII)
PLAIN_TAGS = {f"tag:yaml.org,2002:{kind}" for kind in ("str", "seq", "map")}
# Each entry is (part of the parser's message, our message, hint). `{line}` is replaced with the number of the line
# where the faulty construct, such as an unclosed list, begins.
PARSER_MESSAGES = (
    ("character '\\t'", "a tab is not allowed here", "indent with spaces"),
    ("that cannot start any token", "this character cannot begin a value", "quote the text"),
    ("mapping values are not allowed", 'a ":" is not allowed here', "quote the text, or check the indentation"),
    ("expected ',' or ']'", "the list opened with [ in line {line} is not closed here", 'add "," or "]"'),
    ("expected ',' or '}'", "the map opened with { in line {line} is not closed here", 'add "," or "}"'),
    ("expected <block end>", "this line does not line up with the lines above", "check the indentation"),
    ("could not find expected ':'", 'the key in line {line} has no ":"', "write `key: value`"),
    ("unexpected end of stream", "the quote opened in line {line} is never closed", "add the missing quote"),
    ("expected the node content", "a value is missing here", "check the brackets"),
    ("expected '<document start>'", "there is unexpected text here", "check the brackets and the indentation"),
    ("expected alphabetic or numeric", "a name must follow * or &", "quote the text"),
    (
        "undefined tag handle",
        "tags are not used in a topology",
        'remove the word that starts with "!", or quote the text',
    ),
    ("unknown escape character", "the double-quoted text has an unknown escape sequence", "use single quotes"),
)


@dataclass(frozen=True, order=True)
class Position:
    """A position in the file. Lines and columns count from 1. `file` is set if it is a design's file."""

    line: int
    column: int
    file: str = ""


@dataclass(frozen=True)
class Tree:
    """A value in the YAML file, with the positions of its children.

    Attributes:
        plain: The value as plain Python data.
        size: The number of values in the tree, including its root.
        parts: The children of a map or list, each with its position.
        depth: The number of levels below the root.
        range_key: If this value's key is one of several keys that a range expanded to, that range as written in
            the file, such as `web[1:3]`. Otherwise empty.
    """

    plain: Any
    size: int = 1
    parts: "Parts" = field(default_factory=dict)
    depth: int = 0
    range_key: str = ""

    @classmethod
    def from_map(cls, parts: "Parts") -> "Tree":
        """Return a map that has these children."""
        return cls({key: tree.plain for key, (_, tree) in parts.items()}, size_of(parts), parts, depth_of(parts))

    @classmethod
    def from_list(cls, parts: "Parts") -> "Tree":
        """Return a list that has these children."""
        return cls([tree.plain for _, tree in parts.values()], size_of(parts), parts, depth_of(parts))

    def merged_over(self, other: "Tree") -> "Tree":
        """Return this map merged with `other`. If both maps have a key, this map's value wins."""
        if not isinstance(self.plain, dict) or not isinstance(other.plain, dict):
            return self
        return replace(Tree.from_map({**other.parts, **self.parts}), range_key=self.range_key)

    def position(self, path: FieldPath) -> Position:
        """Return the position of `path`, or of its nearest parent if the file lacks that path."""
        position, tree = Position(1, 1), self
        for step in path:
            if step not in tree.parts:
                break
            position, tree = tree.parts[step]
        return position


Parts = dict[str | int, tuple[Position, Tree]]


def size_of(parts: Parts) -> int:
    """Return the number of values in a map or list, counting the map or list itself."""
    return 1 + sum(tree.size for _, tree in parts.values())


def depth_of(parts: Parts) -> int:
    """Return the number of levels in a map or list, not counting the map or list itself."""
    return max((1 + tree.depth for _, tree in parts.values()), default=0)


class UnreadableError(Exception):
    """The text cannot be parsed beyond this position."""

    def __init__(self, position: Position, problem: Problem) -> None:
        super().__init__(str(problem))
        self.position, self.problem = position, problem


def read(text: str) -> tuple[Tree, list[tuple[Position, Problem]]]:
    """Parse `text`. Return its tree, and the problems that did not stop the parser.

    Raises UnreadableError if the text cannot be parsed.
    """
    text = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")
    invalid = NON_PRINTABLE.search(text)
    if invalid:
        before = text[: invalid.start()]
        position = Position(before.count("\n") + 1, len(before) - before.rfind("\n"))
        message = f"there is a non-printable character here (U+{ord(invalid[0]):04X})"
        raise UnreadableError(position, Problem((), message, "remove it"))
    try:
        return Reader(text).read_document()
    except MarkedYAMLError as error:
        mark = error.problem_mark or error.context_mark
        position = Position(mark.line + 1, mark.column + 1) if mark else Position(1, 1)
        construct = error.context_mark or error.problem_mark
        line = construct.line + 1 if construct else 1
        ranges = UNQUOTED_RANGE.finditer(text.split("\n")[position.line - 1]) if mark else ()
        for unquoted in (match for match in ranges if match.start(1) == position.column - 1):
            message = f"the range {unquoted[0]} must be quoted inside [...] or {{...}}"
            raise UnreadableError(position, Problem((), message, f'write "{unquoted[0]}"')) from error
        raise UnreadableError(position, parser_problem(error.problem or error.context or "", line)) from error
    except (
        YAMLError,
        ValueError,
        RecursionError,
        AssertionError,
        TypeError,
        AttributeError,
        LookupError,
    ) as error:
        raise UnreadableError(Position(1, 1), Problem((), "this is not valid YAML")) from error


def parser_problem(message: str, line: int) -> Problem:
    """Convert the parser's message to a problem. `line` is the line where the incomplete construct begins."""
    for part, template, hint in PARSER_MESSAGES:
        if part in message:
            return Problem((), template.replace("{line}", str(line)), hint)
    return Problem((), f"not valid YAML: {format_key((message.splitlines() or ['it ends too early'])[0])}")


class Reader:
    """Builds the tree of one document from the parser's events."""

    def __init__(self, text: str) -> None:
        self.events: Iterator[Event] = YAML(typ="safe", pure=True).parse(text)
        self.anchors: dict[str, Tree] = {}
        self.problems: list[tuple[Position, Problem]] = []

    def read_document(self) -> tuple[Tree, list[tuple[Position, Problem]]]:
        """Return the tree of the first document, and the problems. A second document counts as a problem."""
        tree = Tree(None)
        documents = 0
        for event in self.events:
            documents += isinstance(event, DocumentStartEvent)
            if documents > 1:
                self.add_problem(event, (), "a second document begins here", "a file can hold only one topology")
                break
            if isinstance(event, ScalarEvent | AliasEvent | SequenceStartEvent | MappingStartEvent):
                tree = self.read_value(event, ())
        return tree, self.problems

    def add_problem(self, event: Event, path: FieldPath, message: str, hint: str) -> None:
        """Record a problem that does not stop the parser."""
        self.problems.append((start_position(event), Problem(path, message, hint)))

    def read_value(self, event: Event, path: FieldPath) -> Tree:
        """Return the value that starts with this event."""
        aliased = self.anchors.get(event.anchor) if isinstance(event, AliasEvent) else None
        if len(path) + (aliased.depth if aliased else 0) > MAX_DEPTH:
            raise UnreadableError(
                start_position(event),
                Problem((), "values are nested too deeply", f"use at most {MAX_DEPTH} levels"),
            )
        if isinstance(event, AliasEvent):
            return self.resolve_alias(event, path)
        tag = getattr(event, "tag", None)
        if tag and str(tag) not in PLAIN_TAGS:
            hint = f"remove {format_value(str(tag))}, or quote the text"
            self.add_problem(event, path, "tags are not used in a topology", hint)
        if isinstance(event, MappingStartEvent):
            tree = self.read_mapping(path)
        elif isinstance(event, SequenceStartEvent):
            tree = self.read_sequence(path)
        else:
            tree = Tree(self.convert_scalar(event, path) if isinstance(event, ScalarEvent) else None)
        anchor = getattr(event, "anchor", None)
        if anchor:
            self.anchors[anchor] = tree
        return tree

    def resolve_alias(self, event: AliasEvent, path: FieldPath) -> Tree:
        """Return the value of an alias."""
        if event.anchor not in self.anchors:
            self.add_problem(
                event,
                path,
                f"there is no anchor {format_key(event.anchor)} before this alias",
                "define the anchor first, or quote the text",
            )
        return self.anchors.get(event.anchor, Tree(None))

    def read_sequence(self, path: FieldPath) -> Tree:
        """Read all events of a list, and return the list."""
        parts: dict[str | int, tuple[Position, Tree]] = {}
        size = 1
        while not isinstance(event := next(self.events), SequenceEndEvent):
            tree = self.read_value(event, (*path, len(parts)))
            parts[len(parts)] = (start_position(event), tree)
            size = check_size(size + tree.size, event)
        return Tree.from_list(parts)

    def read_mapping(self, path: FieldPath) -> Tree:
        """Read all events of a map, and return the map. Keys written in the map override keys merged with `<<`."""
        parts: dict[str | int, tuple[Position, Tree]] = {}
        merged: list[Tree] = []
        size = 1
        while not isinstance(event := next(self.events), MappingEndEvent):
            key = self.read_key(event, path)
            tree = self.read_value(next(self.events), (*path, key))
            size = check_size(size + tree.size, event)
            if key == "<<" and isinstance(event, ScalarEvent) and not event.style:
                merged += self.maps_to_merge(event, path, tree)
            elif key in parts:
                line = parts[key][0].line
                self.add_problem(event, (*path, key), f"is set twice, first in line {line}", "remove one of them")
            else:
                parts[key] = (start_position(event), tree)
        for tree in merged:
            parts = {**tree.parts, **parts}
        return Tree.from_map(parts)

    def read_key(self, event: Event, path: FieldPath) -> str:
        """Return a key as text."""
        if isinstance(event, ScalarEvent):
            self.read_value(event, path)
            return str(event.value)
        tree = self.read_value(event, path)
        if isinstance(event, AliasEvent) and isinstance(tree.plain, str):
            return tree.plain
        self.add_problem(event, (*path, "?"), "a key must be plain text", "write `key: value`")
        return "?"

    def maps_to_merge(self, event: Event, path: FieldPath, tree: Tree) -> list[Tree]:
        """Return the maps that a merge key (`<<`) refers to. The first map has the highest priority."""
        trees = [part for _, part in tree.parts.values()] if isinstance(tree.plain, list) else [tree]
        maps = [part for part in trees if isinstance(part.plain, dict)]
        if len(maps) < len(trees):
            self.add_problem(
                event, path, "`<<` can merge only maps", "use the alias of a map, as in `<<: *defaults`"
            )
        return maps

    def convert_scalar(self, event: ScalarEvent, path: FieldPath) -> str | int | float | bool | None:
        """Convert a scalar according to the YAML core schema. Dates and other special values stay text."""
        text = str(event.value)
        if event.style or event.tag:
            return text
        if text in SPELLINGS:
            return SPELLINGS[text]
        if INTEGER.fullmatch(text):
            return int(text)
        if LEADING_ZERO.fullmatch(text):
            self.add_problem(event, path, *leading_zero_message(text))
            return text
        return float(text) if FLOAT.fullmatch(text) else text


def leading_zero_message(text: str) -> tuple[str, str]:
    """Return the message and the hint for a number that some programs read as octal or hexadecimal."""
    digits = text.lstrip("+-")
    if digits.isdecimal():
        without_zeros = text.replace(digits, digits.lstrip("0") or "0")
        return (
            f"{text} has a leading zero, and some programs read it as octal",
            f"write {without_zeros}, or quote it as text",
        )
    try:
        return f"{text} is not a decimal number", f"write {int(text, 0)}, or quote it as text"
    except ValueError:  # such as 0abc
        return f"{text} could be a number or text", "quote it as text"


def start_position(event: Event) -> Position:
    """Return the position of an event."""
    return Position(event.start_mark.line + 1, event.start_mark.column + 1)


def check_size(size: int, event: Event) -> int:
    """Return the size. Raises UnreadableError if it exceeds MAX_VALUES."""
    if size > MAX_VALUES:
        raise UnreadableError(
            start_position(event),
            Problem(
                (),
                f"the file has too many values, more than {MAX_VALUES:,}",
                "an alias counts as all the values that it expands to",
            ),
        )
    return size
