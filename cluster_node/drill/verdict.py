"""Pure functions that compare the rows on the nodes of a database with the answers that the clients got."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

OK, UNKNOWN, REFUSED = "ok", "unknown", "refused"
LOST = "lost"  # an acknowledged write that is missing afterwards
SPAN = 10**12  # the id of a row is (writer + 1) * SPAN + sequence


class Record(NamedTuple):
    """The outcome of one insert.

    Attributes:
        kind: `ok`, `unknown` or `refused`.
        number: The id of the row.
        moment: The time of the answer, from time.monotonic().
    """

    kind: str
    number: int
    moment: float


class Row(NamedTuple):
    """A row on a node."""

    number: int
    writer: int
    sequence: int


Rows = Mapping[str, Iterable[Row]]  # by node


@dataclass(frozen=True)
class Verdict:
    """The result of a run. Ids are sorted, and nodes without findings are left out.

    Attributes:
        acknowledged: The number of inserts that the database acknowledged.
        unknown: The number of inserts that may or may not have been committed.
        refused: The number of inserts that were certainly not committed.
        lost: By node, the acknowledged ids that the node lacks.
        phantom: By node, the ids that the node has although they were refused or never sent.
        duplicates: By node, the ids that the node has more than once.
        order: One message for each row that is out of order, or whose content differs between nodes.
        differences: The ids that some nodes have and others lack.
        gap: The longest time without an acknowledgement, in seconds.
        in_a_row: The largest number of consecutive failures of one writer.
    """

    acknowledged: int
    unknown: int
    refused: int
    lost: dict[str, tuple[int, ...]]
    phantom: dict[str, tuple[int, ...]]
    duplicates: dict[str, tuple[int, ...]]
    order: tuple[str, ...]
    differences: tuple[int, ...]
    gap: float
    in_a_row: int

    @property
    def good(self) -> bool:
        """Return whether rows were acknowledged and no node has a fault."""
        return self.summary == "good"

    @property
    def summary(self) -> str:
        """Return a summary of the verdict."""
        counts = {
            "lost": distinct(self.lost),
            "phantom": distinct(self.phantom),
            "duplicate": distinct(self.duplicates),
            "out of order": len(self.order),
            "different": len(self.differences),
        }
        wrong = ", ".join(f"{count} {what}" for what, count in counts.items() if count)
        return wrong or ("good" if self.acknowledged else "nothing was acknowledged")


def distinct(by_node: Mapping[str, Iterable[int]]) -> int:
    """Return the number of different ids on all nodes."""
    return len({number for numbers in by_node.values() for number in numbers})


def verdict(records: Iterable[Record], rows_by_node: Rows, ended: float | None = None) -> Verdict:
    """Compare the records of all writers with the rows of every node.

    `ended` is the end of the run, from time.monotonic(). It defaults to the time of the last record.
    Raises ValueError if `rows_by_node` is empty.
    """
    if not rows_by_node:
        raise ValueError("there are no rows to compare, because no node was read")
    records, rows = list(records), {node: list(rows) for node, rows in rows_by_node.items()}
    ids = {kind: {each.number for each in records if each.kind == kind} for kind in (OK, UNKNOWN, REFUSED)}
    kinds = Counter(each.kind for each in records)
    have = {node: {row.number for row in found} for node, found in rows.items()}
    holders = Counter(number for numbers in have.values() for number in numbers)
    return Verdict(
        acknowledged=kinds[OK],
        unknown=kinds[UNKNOWN],
        refused=kinds[REFUSED],
        lost=non_empty({node: ids[OK] - numbers for node, numbers in have.items()}),
        phantom=non_empty({node: numbers - ids[OK] - ids[UNKNOWN] for node, numbers in have.items()}),
        duplicates=non_empty({node: repeated(found) for node, found in rows.items()}),
        order=(*disorder(ids[OK], rows), *disagreements(rows)),
        differences=tuple(sorted(number for number, nodes in holders.items() if nodes < len(have))),
        gap=longest_gap(records, ended),
        in_a_row=failures_in_a_row(records),
    )


def non_empty(ids: Mapping[str, Iterable[int]]) -> dict[str, tuple[int, ...]]:
    """Return the sorted ids by node, leaving out nodes that have none."""
    return {node: tuple(sorted(found)) for node, found in ids.items() if found}


def repeated(rows: Iterable[Row]) -> list[int]:
    """Return the ids that occur in more than one row."""
    return [number for number, count in Counter(row.number for row in rows).items() if count > 1]


def disorder(acknowledged: set[int], rows_by_node: Rows) -> Iterator[str]:
    """Yield a message wherever a writer's sequence numbers do not increase along with the ids of its rows."""
    for node, rows in rows_by_node.items():
        last: dict[int, Row] = {}
        for row in sorted({row for row in rows if row.number in acknowledged}):
            before = last.get(row.writer)
            if before and row.sequence <= before.sequence:
                yield f"{node}: writer {row.writer} has {row.sequence} after {before.sequence}, at id {row.number}"
            last[row.writer] = row


def disagreements(rows_by_node: Rows) -> Iterator[str]:
    """Yield a message for rows with the same id and different content, on one node or on two."""
    first: dict[int, tuple[str, Row]] = {}
    for node, rows in rows_by_node.items():
        for row in rows:
            elsewhere, other = first.setdefault(row.number, (node, row))
            if row != other:
                yield (
                    f"id {row.number}: writer {other.writer}, sequence {other.sequence} on {elsewhere}; "
                    f"writer {row.writer}, sequence {row.sequence} on {node}"
                )


def longest_gap(records: Iterable[Record], ended: float | None = None) -> float:
    """Return the longest time without an acknowledgement from any writer, in seconds.

    The measured period runs from the first acknowledgement to the end of the run. If nothing was acknowledged, it
    starts at the first record.
    """
    records = list(records)
    if not records:
        return 0.0
    every = [each.moment for each in records]
    good = sorted(each.moment for each in records if each.kind == OK)
    moments = [*(good or [min(every)]), max(*every, ended or 0.0)]
    return max(later - sooner for sooner, later in pairwise(moments))


def failures_in_a_row(records: Iterable[Record]) -> int:
    """Return the largest number of consecutive failures of one writer."""
    most = streak = 0
    before = None
    for each in sorted(records, key=lambda record: record.number):
        same = before is not None and before.number // SPAN == each.number // SPAN
        streak = 0 if each.kind == OK else streak + 1 if same else 1
        most, before = max(most, streak), each
    return most


def table(results: Iterable[tuple[str, str, Verdict]]) -> str:
    """Format (mode, fault, verdict) tuples as a text table."""
    cells = [("mode", "fault", "gap", "lost", "verdict")] + [
        (mode, fault, f"{found.gap:.2f} s", str(distinct(found.lost)), found.summary)
        for mode, fault, found in results
    ]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    return "\n".join("  ".join(map(str.ljust, line, widths)).rstrip() for line in cells)
