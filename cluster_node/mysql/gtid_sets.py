"""Sets of GTIDs, with which MySQL describes transactions.

An example of the format is `UUID:1-7:9, UUID:tag:1-3` (MySQL's manual, "GTID Format and Storage").
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

Intervals = tuple[tuple[int, int], ...]  # (first, last), in order, without overlaps
SOURCE = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
NUMBERS = re.compile(r"(\d+)(?:-(\d+))?")


@dataclass(frozen=True)
class GtidSet:
    """Transactions by their source: a UUID, or UUID:tag."""

    parts: Mapping[str, Intervals] = field(default_factory=dict)

    @classmethod
    def parse(cls, text: str) -> "GtidSet":
        """Parse a GTID set as a server prints it. Raises ValueError if the text is not a GTID set."""
        parts: dict[str, list[tuple[int, int]]] = {}
        for item in filter(None, ("".join(item.split()).lower() for item in text.split(","))):
            source, *words = item.split(":")
            if not SOURCE.fullmatch(source) or not words:
                raise ValueError(f"no set of GTIDs: {text!r}")
            key = source
            for word in words:
                if numbers := NUMBERS.fullmatch(word):
                    first = int(numbers[1])
                    parts.setdefault(key, []).append((first, int(numbers[2] or first)))
                else:
                    key = f"{source}:{word}"
        return cls({key: merged(rows) for key, rows in parts.items()})

    def __or__(self, other: "GtidSet") -> "GtidSet":
        keys = {**self.parts, **other.parts}
        return GtidSet({key: merged([*self.parts.get(key, ()), *other.parts.get(key, ())]) for key in keys})

    def __sub__(self, other: "GtidSet") -> "GtidSet":
        left = {key: without(rows, other.parts.get(key, ())) for key, rows in self.parts.items()}
        return GtidSet({key: rows for key, rows in left.items() if rows})

    def __le__(self, other: "GtidSet") -> bool:
        return not (self - other).parts

    def __len__(self) -> int:
        return sum(last - first + 1 for rows in self.parts.values() for first, last in rows)

    def __str__(self) -> str:
        return ", ".join(
            ":".join([key, *(f"{first}-{last}" if last > first else str(first) for first, last in rows)])
            for key, rows in sorted(self.parts.items())
        )

    def compact(self) -> str:
        """Return the set as text without spaces, for use in commands, statements and stored files."""
        return str(self).replace(" ", "")

    def of(self, source: str) -> bool:
        """Return whether the set has a transaction from the server with this UUID."""
        return any(key.split(":")[0] == source.lower() for key in self.parts)


def union(sets: Iterable[GtidSet]) -> GtidSet:
    """Return the union of these sets."""
    whole = GtidSet()
    for each in sets:
        whole = whole | each
    return whole


def merged(rows: Iterable[tuple[int, int]]) -> Intervals:
    """Return the numbers of all intervals in as few intervals as possible."""
    intervals: list[tuple[int, int]] = []
    for first, last in sorted(rows):
        if intervals and first <= intervals[-1][1] + 1:
            intervals[-1] = (intervals[-1][0], max(intervals[-1][1], last))
        else:
            intervals.append((first, last))
    return tuple(intervals)


def without(rows: Intervals, others: Intervals) -> Intervals:
    """Return the numbers in the first intervals that are not in the second."""
    remaining = []
    for first, last in rows:
        for begin, end in others:
            if begin > last or end < first:
                continue
            if begin > first:
                remaining.append((first, begin - 1))
            first = end + 1  # noqa: PLW2901  the rest of the interval
        if first <= last:
            remaining.append((first, last))
    return tuple(remaining)
