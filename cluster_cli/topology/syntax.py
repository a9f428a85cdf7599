"""Read YAML as a tree of plain values with their positions in the file.

This module uses the parser's events, because ruamel's constructor stops at the first duplicate key,
expands aliases without a limit and converts dates to objects. The syntax is YAML 1.2 (core schema), so `on` is
text.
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

from cluster_cli.topology.fields import shown
from cluster_cli.topology.problems import FieldPath, Problem, label

MAX_DEPTH = 32
MAX_VALUES = 100_000  # after aliases are expanded
NON_PRINTABLE = re.compile(
    "[^\n\t\x20-\x7e\xa0-\u2027\u202f-\ud7ff\ue000-\ufefe\uff00-\ufffd\U00010000-\U0010ffff]"
)
WORDS = {"null": None, "~": None, "": None, "true": True, "false": False}
SPELLINGS = {spelling: value for word, value in WORDS.items() for spelling in (word, word.title(), word.upper())}
INTEGER = re.compile(r"[-+]?(0|[1-9][0-9]{0,17})", re.ASCII)
FLOAT = re.compile(r"[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?", re.ASCII)
UNQUOTED_RANGE = re.compile(r"[\w.-]*(\[\w+:\w+\])[\w.-]*", re.ASCII)
LEADING_ZERO = re.compile(r"[-+]?0(o[0-7]+|x[0-9A-Fa-f]+|[0-9]+)", re.ASCII)
PLAIN_TAGS = {f"tag:yaml.org,2002:{kind}" for kind in ("str", "seq", "map")}
# Each entry is (part of the parser's message, our message, hint). `{line}` is the line where the construct began.
PARSER_MESSAGES = (
    ("character '\\t'", "a tab is not allowed here", "indent with spaces"),
    ("that cannot start any token", "this character cannot begin a value", "quote the text"),
    ("mapping values are not allowed", 'a ":" is not allowed here', "quote the text, or check the indentation"),
    ("expected ',' or ']'", "the list opened with [ in line {line} is not closed here", 'add "," or "]"'),
    ("expected ',' or '}'", "the map opened with { in line {line} is not closed here", 'add "," or "}"'),
    ("expected <block end>", "this line does not fit the ones above", "check the indentation"),
    ("could not find expected ':'", 'the key in line {line} has no ":"', "write key: value"),
    ("unexpected end of stream", "the quote opened in line {line} is never closed", "add the missing quote"),
    ("expected the node content", "a value is missing here", "check the brackets"),
    ("expected '<document start>'", "there is unexpected text here", "check the brackets and the indentation"),
    ("expected alphabetic or numeric", "a name must follow * or &", "quote the text"),
    (
        "undefined tag handle",
        "tags are not used in a topology",
        'remove the word with "!", or quote the text',
    ),
    ("unknown escape character", "unknown escape in double quotes", "use single quotes"),
)


@dataclass(frozen=True, order=True)
class Position:
    """A position in the file. Lines and columns count from 1."""

    line: int
    column: int


@dataclass(frozen=True)
class Tree:
    """A value of the file, with the positions of its parts.

    Attributes:
        plain: The value as plain Python data.
        size: The number of values in it, including itself.
        parts: The children of a map or list, each with its position.
        written: The key as it is written in the file, if that key is a range that stands for several keys.
    """

    plain: Any
    size: int = 1
    parts: "Parts" = field(default_factory=dict)
    written: str = ""

    @classmethod
    def of(cls, parts: "Parts") -> "Tree":
        """Return the map with these parts."""
        return cls({key: tree.plain for key, (_, tree) in parts.items()}, size_of(parts), parts)

    @classmethod
    def listed(cls, parts: "Parts") -> "Tree":
        """Return the list with these parts."""
        return cls([tree.plain for _, tree in parts.values()], size_of(parts), parts)

    def over(self, other: "Tree") -> "Tree":
        """Return this map merged with `other`. For a key that both have, the value of this map is used."""
        if not isinstance(self.plain, dict) or not isinstance(other.plain, dict):
            return self
        return replace(Tree.of({**other.parts, **self.parts}), written=self.written)

    def position(self, path: FieldPath) -> Position:
        """Return the position of `path`, or of its nearest parent in the file."""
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


class UnreadableError(Exception):
    """The text cannot be parsed beyond this position."""

    def __init__(self, position: Position, problem: Problem) -> None:
        super().__init__(str(problem))
        self.position, self.problem = position, problem


def read(text: str) -> tuple[Tree, list[tuple[Position, Problem]]]:
    """Return the tree of `text`, and the problems that did not stop the parser.

    Raises UnreadableError if the text cannot be parsed.
    """
    text = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")
    invalid = NON_PRINTABLE.search(text)
    if invalid:
        before = text[: invalid.start()]
        position = Position(before.count("\n") + 1, len(before) - before.rfind("\n"))
        what = f"there is a non-printable character here (U+{ord(invalid[0]):04X})"
        raise UnreadableError(position, Problem((), what, "remove it"))
    try:
        return Reader(text).document()
    except MarkedYAMLError as error:
        mark = error.problem_mark or error.context_mark
        position = Position(mark.line + 1, mark.column + 1) if mark else Position(1, 1)
        construct = error.context_mark or error.problem_mark
        line = construct.line + 1 if construct else 1
        ranges = UNQUOTED_RANGE.finditer(text.split("\n")[position.line - 1]) if mark else ()
        for unquoted in (each for each in ranges if each.start(1) == position.column - 1):
            what = f"the range {unquoted[0]} needs quotes between brackets"
            raise UnreadableError(position, Problem((), what, f'write "{unquoted[0]}"')) from error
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
    """Return the parser's message as a problem. `line` is the line where the incomplete construct begins."""
    for part, what, hint in PARSER_MESSAGES:
        if part in message:
            return Problem((), what.replace("{line}", str(line)), hint)
    return Problem((), f"not valid YAML: {label((message.splitlines() or ['it ends too early'])[0])}")


class Reader:
    """Builds the tree of one document from the parser's events."""

    def __init__(self, text: str) -> None:
        self.events: Iterator[Event] = YAML(typ="safe", pure=True).parse(text)
        self.anchors: dict[str, Tree] = {}
        self.problems: list[tuple[Position, Problem]] = []

    def document(self) -> tuple[Tree, list[tuple[Position, Problem]]]:
        """Return the first document, which must be the only one."""
        tree = Tree(None)
        documents = 0
        for event in self.events:
            documents += isinstance(event, DocumentStartEvent)
            if documents > 1:
                self.note(event, (), "a second document begins here", "a file contains one topology")
                break
            if isinstance(event, ScalarEvent | AliasEvent | SequenceStartEvent | MappingStartEvent):
                tree = self.value(event, ())
        return tree, self.problems

    def note(self, event: Event, path: FieldPath, message: str, hint: str) -> None:
        """Add a problem that does not stop the parser."""
        self.problems.append((start(event), Problem(path, message, hint)))

    def value(self, event: Event, path: FieldPath) -> Tree:
        """Return the value that starts with this event."""
        if len(path) > MAX_DEPTH:
            raise UnreadableError(
                start(event), Problem((), "values are nested too deeply", f"at most {MAX_DEPTH}")
            )
        if isinstance(event, AliasEvent):
            return self.alias(event, path)
        tag = getattr(event, "tag", None)
        if tag and str(tag) not in PLAIN_TAGS:
            hint = f"remove {shown(str(tag))}, or quote the text"
            self.note(event, path, "tags are not used in a topology", hint)
        if isinstance(event, MappingStartEvent):
            tree = self.mapping(path)
        elif isinstance(event, SequenceStartEvent):
            tree = self.sequence(path)
        else:
            tree = Tree(self.scalar(event, path) if isinstance(event, ScalarEvent) else None)
        anchor = getattr(event, "anchor", None)
        if anchor:
            self.anchors[anchor] = tree
        return tree

    def alias(self, event: AliasEvent, path: FieldPath) -> Tree:
        """Return the value of an alias."""
        if event.anchor not in self.anchors:
            self.note(
                event,
                path,
                f"there is no anchor {label(event.anchor)} before this",
                "define it first, or quote it",
            )
        return self.anchors.get(event.anchor, Tree(None))

    def sequence(self, path: FieldPath) -> Tree:
        """Return a list, reading its events to the end."""
        parts: dict[str | int, tuple[Position, Tree]] = {}
        size = 1
        while not isinstance(event := next(self.events), SequenceEndEvent):
            tree = self.value(event, (*path, len(parts)))
            parts[len(parts)] = (start(event), tree)
            size = bounded(size + tree.size, event)
        return Tree.listed(parts)

    def mapping(self, path: FieldPath) -> Tree:
        """Return a map, reading its events to the end. Its own keys override merged ones (`<<`)."""
        parts: dict[str | int, tuple[Position, Tree]] = {}
        merged: list[Tree] = []
        size = 1
        while not isinstance(event := next(self.events), MappingEndEvent):
            key = self.key(event, path)
            tree = self.value(next(self.events), (*path, key))
            size = bounded(size + tree.size, event)
            if key == "<<" and isinstance(event, ScalarEvent) and not event.style:
                merged += self.merge(event, path, tree)
            elif key in parts:
                line = parts[key][0].line
                self.note(event, (*path, key), f"is set twice, first in line {line}", "remove one of them")
            else:
                parts[key] = (start(event), tree)
        for tree in merged:
            parts = {**tree.parts, **parts}
        return Tree.of(parts)

    def key(self, event: Event, path: FieldPath) -> str:
        """Return a key as text."""
        if isinstance(event, ScalarEvent):
            self.value(event, path)
            return str(event.value)
        tree = self.value(event, path)
        if isinstance(event, AliasEvent) and isinstance(tree.plain, str):
            return tree.plain
        self.note(event, (*path, "?"), "a key must be plain text", "write key: value")
        return "?"

    def merge(self, event: Event, path: FieldPath, tree: Tree) -> list[Tree]:
        """Return the maps of a merge key. The first has the highest priority."""
        trees = [part for _, part in tree.parts.values()] if isinstance(tree.plain, list) else [tree]
        maps = [part for part in trees if isinstance(part.plain, dict)]
        if len(maps) < len(trees):
            self.note(event, path, "<< merges maps only", "name the anchor of a map, as in <<: *defaults")
        return maps

    def scalar(self, event: ScalarEvent, path: FieldPath) -> str | int | float | bool | None:
        """Return a scalar by the core schema. Dates and other special values stay text."""
        text = str(event.value)
        if event.style or event.tag:
            return text
        if text in SPELLINGS:
            return SPELLINGS[text]
        if INTEGER.fullmatch(text):
            return int(text)
        if LEADING_ZERO.fullmatch(text):
            self.note(event, path, *leading_zero(text))
            return text
        return float(text) if FLOAT.fullmatch(text) else text


def leading_zero(text: str) -> tuple[str, str]:
    """Return the message and the hint for a number that some programs read as octal or hexadecimal."""
    digits = text.lstrip("+-")
    if digits.isdecimal():
        plain = text.replace(digits, digits.lstrip("0") or "0")
        return (
            f"{text} has a leading zero, and some programs read it as octal",
            f"write {plain}, or quote it as text",
        )
    try:
        return f"{text} is not a decimal number", f"write {int(text, 0)}, or quote it as text"
    except ValueError:  # such as 0abc
        return f"{text} could be a number or text", "quote it as text"


def start(event: Event) -> Position:
    """Return the position of an event."""
    return Position(event.start_mark.line + 1, event.start_mark.column + 1)


def bounded(size: int, event: Event) -> int:
    """Return the size. Raises UnreadableError if it is above the limit."""
    if size > MAX_VALUES:
        raise UnreadableError(start(event), Problem((), "too many values", "aliases expand to too many"))
    return size
