"""Values of a new topology. Each value records the configuration lines that it came from.

Each configuration line must be expressed in the topology, match a setting that the cluster makes anyway, or be
listed for the user to review. Because every value records its source lines, any line in none of these groups can
be found. So no directive is lost unnoticed, not even one that this code does not know.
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
class From:
    """A value of the topology, with its origin.

    Attributes:
        source: The line from which the value comes. It is written as a comment after the value.
        more: Further lines that the value expresses.
    """

    value: Any
    source: SourceLine | str
    more: tuple[SourceLine, ...] = ()


@dataclass(frozen=True, order=True)
class Left:
    """A configuration line that is left for the user to review, mostly because the topology does not express it.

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


def plain(value: Any) -> Any:
    """Return a value with all `From` wrappers removed, at any depth."""
    if isinstance(value, From):
        return plain(value.value)
    if isinstance(value, dict):
        return {key: plain(each) for key, each in value.items()}
    return [plain(each) for each in value] if isinstance(value, list | tuple) else value


def source_lines(value: Any) -> Iterator[SourceLine]:
    """Yield the lines from which a value comes."""
    if isinstance(value, From):
        yield from (each for each in (value.source, *value.more) if isinstance(each, SourceLine))
        yield from source_lines(value.value)
    elif isinstance(value, dict | list):
        for each in value.values() if isinstance(value, dict) else value:
            yield from source_lines(each)


def unexpressed(lines: Iterable[Left], settings: Any, left: Iterable[Left]) -> list[Left]:
    """Return the lines that are neither in the settings of the topology nor in the list for the user."""
    known = {*source_lines(settings), *(row.source for row in left)}
    return [line for line in lines if line.source not in known]
