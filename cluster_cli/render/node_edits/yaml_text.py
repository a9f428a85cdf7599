"""Change single entries of a YAML text. Everything else keeps its comments and formatting."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ruamel.yaml import YAML
from ruamel.yaml.events import AliasEvent, CollectionEndEvent, MappingStartEvent, NodeEvent, ScalarEvent

from cluster_cli.base.errors import ClusterError, Exit

MERGE = "<<"
COMMA = re.compile(r" *,(?P<ends_line> *(?:#.*)?$)?", re.MULTILINE)


@dataclass(frozen=True, eq=False)
class Element:
    """A YAML value, located at text[start:end].

    Attributes:
        word: The content of a scalar.
        entries: The entries of a map or a list.
        flow: Whether the map or list is written in flow style, in brackets.
        alias: Only for an alias: the value that it refers to.
    """

    start: int
    end: int
    word: str = ""
    entries: tuple[Entry, ...] = ()
    flow: bool = False
    is_map: bool = False
    alias: Element | None = None

    @property
    def content(self) -> Element:
        """The value itself, or the one that an alias refers to."""
        return self.alias or self


@dataclass(frozen=True, eq=False)
class Entry:
    """An entry of a map or a list. In a list, `key` is None."""

    key: Element | None
    value: Element

    @property
    def name(self) -> Element:
        """The key, or the value of an entry of a list."""
        return self.key or self.value


EntryPosition = tuple[Element, int]  # a map or list, and the number of an entry in it


class Reader:
    """Builds the elements of a valid text from the parser's events."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.events: Iterator[Any] = iter(YAML(typ="safe", pure=True).parse(text))
        self.anchors: dict[str, Element] = {}

    def document(self) -> Element:
        """Return the first document."""
        return self.element(next(event for event in self.events if isinstance(event, NodeEvent)))

    def element(self, event: Any) -> Element:
        """Return the value that starts with this event."""
        start, end = event.start_mark.index, event.end_mark.index
        if isinstance(event, AliasEvent):
            return Element(start, end, alias=self.anchored(event.anchor))
        if isinstance(event, ScalarEvent):  # the parser may count trailing empty lines as part of a block scalar
            found = Element(start, start + len(self.text[start:end].rstrip()), word=str(event.value))
        else:
            found = self.collection(event)
        if event.anchor:
            self.anchors[event.anchor] = found
        return found

    def anchored(self, anchor: str) -> Element:
        """Return the value with this anchor. Raises ClusterError if an edit has removed it."""
        if anchor not in self.anchors:
            raise ClusterError(
                f"the YAML anchor &{anchor} is still used, but this change would remove it",
                hint=f"move it to a key such as x-{anchor} at the top of the file, then repeat the command",
                code=Exit.USAGE,
            )
        return self.anchors[anchor]

    def collection(self, event: Any) -> Element:
        """Return a map or a list, reading its events to the end."""
        is_map, flow, entries = isinstance(event, MappingStartEvent), bool(event.flow_style), []
        while not isinstance(inner := next(self.events), CollectionEndEvent):
            first = self.element(inner)
            entries.append(Entry(first, self.element(next(self.events))) if is_map else Entry(None, first))
        end = inner.end_mark.index if flow else entries[-1].value.end
        return Element(event.start_mark.index, end, "", tuple(entries), flow, is_map)


def read(text: str) -> Element:
    """Return the elements of a valid text."""
    return Reader(text).document()


def merged_maps(entry: Entry) -> tuple[Element, ...]:
    """Return the maps that an entry merges; none if its key is not `<<`."""
    if entry.key is None or entry.key.word != MERGE:
        return ()
    value = entry.value.content
    return (value,) if value.is_map else tuple(each.value.content for each in value.entries)


def find(element: Element, key: str) -> EntryPosition | None:
    """Return the position of a key in a map or in the maps that it merges; None if there is none."""
    entries = element.content.entries
    for number, entry in enumerate(entries):
        if entry.key and entry.key.word == key:
            return element.content, number
    others = (other for entry in entries for other in merged_maps(entry))
    return next((position for other in others if (position := find(other, key))), None)


def without(text: str, parent: Element, number: int) -> str:
    """Return the text without one entry of a map or list. It must not be the only entry."""
    entry, others = parent.entries[number], parent.entries[number + 1 :]
    start, end = entry.name.start, entry.value.end
    line = text.rfind("\n", 0, start) + 1
    comma = COMMA.match(text, end) if parent.flow else None
    ends_line = not parent.flow or (comma is not None and comma["ends_line"] is not None)
    if ends_line and text[line:start].strip() == ("" if parent.is_map or parent.flow else "-"):
        return text[:line] + text[line_end(text, end) + 1 :]
    after = text.index(",", end) + 1 if comma else end
    if others:
        if comma and number and "#" in text[end : others[0].name.start]:  # also about earlier entries of the line
            return text[:start].rstrip(" ") + text[after:]
        return text[:start] + text[others[0].name.start :]
    before = parent.entries[number - 1].value.end
    has_comment = "#" in text[before:start]  # the comment belongs to the previous entry, so keep it
    return text[:start] + text[after:] if has_comment else text[:before] + text[end:]


def with_entry(text: str, parent: Element, number: int, entry: str) -> str:
    """Return the text with a new entry after another one."""
    end = parent.entries[number].value.end
    at = end if parent.flow else line_end(text, end)
    return text[:at] + separator(text, parent, number) + entry + text[at:]


def with_entries(text: str, parent: Element, number: int, entries: Sequence[str]) -> str:
    """Return the text with one entry replaced by `entries`."""
    old = parent.entries[number]
    return text[: old.name.start] + separator(text, parent, number).join(entries) + text[old.value.end :]


def with_setting(text: str, element: Element, setting: str) -> str:
    """Return the text with a new last entry in a map. The map can be empty or an alias."""
    if element.alias:
        merging = f"{{{MERGE}: {text[element.start : element.end]}, {setting}}}"
        return text[: element.start] + merging + text[element.end :]
    if element.entries:
        return with_entry(text, element, len(element.entries) - 1, setting)
    return text[: element.end - 1] + setting + text[element.end - 1 :]


def separator(text: str, parent: Element, number: int) -> str:
    """Return the text between two entries: a comma, or a line break with the indentation of an entry."""
    if parent.flow:
        return ", "
    start = parent.entries[number].name.start
    indentation = text[text.rfind("\n", 0, start) + 1 : start]
    return "\n" + (" " * len(indentation) if parent.is_map else indentation)


def line_end(text: str, position: int) -> int:
    """Return the end of a line, before the line break."""
    end = text.find("\n", position)
    return len(text) if end < 0 else end
