"""Track which configuration lines each value of a new topology came from.

The purpose is that no directive is lost silently, not even a directive that the converters do not recognize. Each
configuration line must be expressed in the topology, match a setting that `cluster` applies anyway, or be listed
for the user to review. Every value records its source lines, which makes it possible to find the lines that fit
none of these three cases.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True, order=True)
class SourceLine:
    """The location of a line in a file on a machine.

    Attributes:
        line: The line number, or 0 for the whole file.
        part: A number that tells several directives on one line apart.
    """

    node: str
    file: str
    line: int
    part: int = 0

    def __str__(self) -> str:
        return f"{self.node}:{self.file}" + (f":{self.line}" if self.line else "")


@dataclass(frozen=True)
class Sourced:
    """A topology value, together with the configuration lines that it came from.

    Attributes:
        source: The line from which the value comes. Its location is written as a comment after the value.
        other_sources: Further configuration lines that the value represents.
    """

    value: Any
    source: SourceLine | str
    other_sources: tuple[SourceLine, ...] = ()


@dataclass(frozen=True, order=True)
class ReviewNote:
    """A note on a configuration line that the user must review, usually because the topology does not express it.

    Attributes:
        source: The location of the line.
        text: The part of the line that is shown to the user.
        why: The reason, and what the user can do.
    """

    source: SourceLine
    text: str
    why: str


class CopyError(Exception):
    """A section has no equivalent in topology fields, so it is copied unchanged to `config`.

    The message says why.
    """


class OmitError(Exception):
    """A section cannot be part of a topology at all, so it is left out. The message says why."""


def strip_sources(value: Any) -> Any:
    """Return a value with all `Sourced` wrappers removed, at any depth."""
    if isinstance(value, Sourced):
        return strip_sources(value.value)
    if isinstance(value, dict):
        return {key: strip_sources(item) for key, item in value.items()}
    return [strip_sources(item) for item in value] if isinstance(value, list | tuple) else value


def source_lines(value: Any) -> Iterator[SourceLine]:
    """Yield the lines from which a value comes."""
    if isinstance(value, Sourced):
        yield from (item for item in (value.source, *value.other_sources) if isinstance(item, SourceLine))
        yield from source_lines(value.value)
    elif isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from source_lines(item)


def unaccounted_lines(lines: Iterable[ReviewNote], settings: Any, notes: Iterable[ReviewNote]) -> list[ReviewNote]:
    """Return the entries of `lines` whose line is neither the source of a setting nor mentioned in `notes`."""
    accounted = {*source_lines(settings), *(note.source for note in notes)}
    return [line for line in lines if line.source not in accounted]
