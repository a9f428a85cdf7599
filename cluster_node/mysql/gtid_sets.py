"""Parse and combine GTID sets, which MySQL uses to identify transactions.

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
    """A set of transactions. `parts` maps each source (a UUID, or UUID:tag) to its transaction numbers."""

    parts: Mapping[str, Intervals] = field(default_factory=dict)

    @classmethod
    def parse(cls, text: str) -> "GtidSet":
        """Parse a GTID set as a server prints it. Raises ValueError if the text is not a GTID set."""
        parts: dict[str, list[tuple[int, int]]] = {}
        for item in filter(None, ("".join(item.split()).lower() for item in text.split(","))):
            source, *tokens = item.split(":")
            if not SOURCE.fullmatch(source) or not tokens:
                raise ValueError(f"not a GTID set: {text!r}")
            key = source
            for token in tokens:
                if numbers := NUMBERS.fullmatch(token):
                    first = int(numbers[1])
                    parts.setdefault(key, []).append((first, int(numbers[2] or first)))
                else:
                    key = f"{source}:{token}"
        return cls({key: merge_intervals(intervals) for key, intervals in parts.items()})

    def __or__(self, other: "GtidSet") -> "GtidSet":
        keys = {**self.parts, **other.parts}
        return GtidSet(
            {key: merge_intervals([*self.parts.get(key, ()), *other.parts.get(key, ())]) for key in keys}
        )

    def __sub__(self, other: "GtidSet") -> "GtidSet":
        remaining = {
            key: subtract_intervals(intervals, other.parts.get(key, ())) for key, intervals in self.parts.items()
        }
        return GtidSet({key: intervals for key, intervals in remaining.items() if intervals})

    def __le__(self, other: "GtidSet") -> bool:
        return not (self - other).parts

    def __len__(self) -> int:
        return sum(last - first + 1 for intervals in self.parts.values() for first, last in intervals)

    def __str__(self) -> str:
        return ", ".join(
            ":".join([key, *(f"{first}-{last}" if last > first else str(first) for first, last in intervals)])
            for key, intervals in sorted(self.parts.items())
        )

    def compact(self) -> str:
        """Return the set as text without spaces, for use in commands, statements and stored files."""
        return str(self).replace(" ", "")


def union(sets: Iterable[GtidSet]) -> GtidSet:
    """Return the union of these sets."""
    result = GtidSet()
    for gtid_set in sets:
        result = result | gtid_set
    return result


def merge_intervals(unsorted: Iterable[tuple[int, int]]) -> Intervals:
    """Sort the intervals, and merge those that overlap or are adjacent."""
    intervals: list[tuple[int, int]] = []
    for first, last in sorted(unsorted):
        if intervals and first <= intervals[-1][1] + 1:
            intervals[-1] = (intervals[-1][0], max(intervals[-1][1], last))
        else:
            intervals.append((first, last))
    return tuple(intervals)


def subtract_intervals(intervals: Intervals, others: Intervals) -> Intervals:
    """Return the parts of `intervals` that are not covered by `others`."""
    remaining = []
    for first, last in intervals:
        for begin, end in others:
            if begin > last or end < first:
                continue
            if begin > first:
                remaining.append((first, begin - 1))
            first = end + 1  # noqa: PLW2901  continue with the rest of the interval
        if first <= last:
            remaining.append((first, last))
    return tuple(remaining)
