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
        scalar: The value of a scalar. It is empty for a map, a list or an alias.
        entries: The entries of a map or a list.
        flow: Whether the map or list is written in flow style, in brackets.
        alias: The value that this element refers to if it is an alias, and otherwise None.
    """

    start: int
    end: int
    scalar: str = ""
    entries: tuple[Entry, ...] = ()
    flow: bool = False
    is_map: bool = False
    alias: Element | None = None

    @property
    def content(self) -> Element:
        """The value that an alias refers to, or the element itself if it is not an alias."""
        return self.alias or self


@dataclass(frozen=True, eq=False)
class Entry:
    """An entry of a map or a list. In a list, `key` is None."""

    key: Element | None
    value: Element

    @property
    def name(self) -> Element:
        """The key of a map entry, or the value of a list entry."""
        return self.key or self.value


EntryPosition = tuple[Element, int]  # a map or list, and the index of an entry in it


class Reader:
    """Builds the elements of a valid YAML text from the parser's events."""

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
            return Element(start, end, alias=self.resolve_anchor(event.anchor))
        if isinstance(event, ScalarEvent):  # the parser may count trailing empty lines as part of a block scalar
            result = Element(start, start + len(self.text[start:end].rstrip()), scalar=str(event.value))
        else:
            result = self.collection(event)
        if event.anchor:
            self.anchors[event.anchor] = result
        return result

    def resolve_anchor(self, anchor: str) -> Element:
        """Return the value with this anchor. Raises ClusterError if an edit has removed the anchor."""
        if anchor not in self.anchors:
            raise ClusterError(
                f"the YAML anchor &{anchor} is still used, but this change would remove it",
                hint=f"move the anchor to a key such as x-{anchor} at the top of the file, then try again",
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


def parse_yaml(text: str) -> Element:
    """Parse a valid YAML text, and return its root element."""
    return Reader(text).document()


def merged_maps(entry: Entry) -> tuple[Element, ...]:
    """Return the maps that a merge entry (`<<`) includes. For any other entry, the result is empty."""
    if entry.key is None or entry.key.scalar != MERGE:
        return ()
    value = entry.value.content
    return (value,) if value.is_map else tuple(item.value.content for item in value.entries)


def find_key(element: Element, key: str) -> EntryPosition | None:
    """Return the position of a key in a map or in the maps that it merges; None if there is none."""
    entries = element.content.entries
    for index, entry in enumerate(entries):
        if entry.key and entry.key.scalar == key:
            return element.content, index
    merged = (merged_map for entry in entries for merged_map in merged_maps(entry))
    return next((position for merged_map in merged if (position := find_key(merged_map, key))), None)


def without_entry(text: str, parent: Element, index: int) -> str:
    """Return the text without one entry of a map or list. The entry must not be the only one."""
    entry, following = parent.entries[index], parent.entries[index + 1 :]
    start, end = entry.name.start, entry.value.end
    line_start = text.rfind("\n", 0, start) + 1
    comma = COMMA.match(text, end) if parent.flow else None
    ends_line = not parent.flow or (comma is not None and comma["ends_line"] is not None)
    if ends_line and text[line_start:start].strip() == ("" if parent.is_map or parent.flow else "-"):
        return text[:line_start] + text[line_end(text, end) + 1 :]
    after = text.index(",", end) + 1 if comma else end
    if following:
        # Keep a comment that follows the removed entry, because it also applies to earlier entries on the line.
        if comma and index and "#" in text[end : following[0].name.start]:
            return text[:start].rstrip(" ") + text[after:]
        return text[:start] + text[following[0].name.start :]
    before = parent.entries[index - 1].value.end
    has_comment = "#" in text[before:start]  # such a comment belongs to the previous entry and must be kept
    return text[:start] + text[after:] if has_comment else text[:before] + text[end:]


def with_entry(text: str, parent: Element, index: int, entry: str) -> str:
    """Return the text with a new entry after the entry at `index`."""
    end = parent.entries[index].value.end
    position = end if parent.flow else line_end(text, end)
    return text[:position] + separator(text, parent, index) + entry + text[position:]


def with_entries(text: str, parent: Element, index: int, entries: Sequence[str]) -> str:
    """Return the text with one entry replaced by `entries`."""
    old = parent.entries[index]
    return text[: old.name.start] + separator(text, parent, index).join(entries) + text[old.value.end :]


def with_setting(text: str, element: Element, setting: str) -> str:
    """Return the text with a new last entry in a map. The map can be empty or an alias."""
    if element.alias:
        merged = f"{{{MERGE}: {text[element.start : element.end]}, {setting}}}"
        return text[: element.start] + merged + text[element.end :]
    if element.entries:
        return with_entry(text, element, len(element.entries) - 1, setting)
    return text[: element.end - 1] + setting + text[element.end - 1 :]


def separator(text: str, parent: Element, index: int) -> str:
    """Return the text between two entries: a comma, or a line break with the indentation of an entry."""
    if parent.flow:
        return ", "
    start = parent.entries[index].name.start
    indentation = text[text.rfind("\n", 0, start) + 1 : start]
    return "\n" + (" " * len(indentation) if parent.is_map else indentation)


def line_end(text: str, position: int) -> int:
    """Return the index at which the line that contains `position` ends, before its line break."""
    end = text.find("\n", position)
    return len(text) if end < 0 else end
