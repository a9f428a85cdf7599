"""Select log records, in the files and in the index alike."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from cluster_node.logs.shipper.record import LINE
from cluster_node.logs.words import matcher


@dataclass(frozen=True)
class Query:
    """Selects the records to print.

    Attributes:
        since: The earliest timestamp, or "" for no limit.
        until: The latest timestamp, or "" for no limit.
        nodes: The nodes to show. If empty, all nodes are shown.
        services: The services to show. If empty, all services are shown.
        security: Whether to show only the security logs.
        words: The words or phrases that a message must all have.
        fields: The values that fields must have, as (name, value).
    """

    since: str = ""
    until: str = ""
    nodes: Collection[str] = ()
    services: Collection[str] = ()
    security: bool = False
    words: Sequence[str] = ()
    fields: Sequence[tuple[str, str]] = ()

    @cached_property
    def has_words(self) -> Callable[[str], bool]:
        """The test for the words."""
        return matcher(self.words)

    def files(self, log_dirs: Mapping[str, Path]) -> Iterator[Path]:
        """Yield the files that might have matching records: current files (`*.log`) and rotated files."""
        for path in log_dirs["security"].glob("*.log*"):
            if is_selected(self.nodes, stream_name(path)):
                yield path
        for path in () if self.security else log_dirs["logs"].glob("*/*.log*"):
            if is_selected(self.nodes, path.parent.name) and is_selected(self.services, stream_name(path)):
                yield path

    def matches(self, line: str) -> bool:
        """Return whether a record matches the query."""
        if self.words and not self.has_words(line):  # rules out most lines before they are parsed
            return False
        fields = line.split(" ", 3)
        if len(fields) < 4 or (self.until and fields[0] > self.until):
            return False
        return fields[0] >= self.since and is_selected(self.services, fields[2]) and self.has_content(line)

    def has_content(self, line: str) -> bool:
        """Return whether a record has the fields, and the words in its message."""
        if not (self.words or self.fields):
            return True
        if not (record := LINE.fullmatch(line)):
            return False
        return all(record[name] == value for name, value in self.fields) and self.has_words(record["message"])


def stream_name(path: Path) -> str:
    """Return the service or node that a file is named after. That name can contain `.log`, too."""
    return path.name.rpartition(".log")[0]


def is_selected(names: Collection[str], name: str) -> bool:
    """Return whether `name` is in `names`. An empty collection selects every name."""
    return not names or name in names
