"""Compare the rows on a database's nodes with the replies that test clients received. All functions are pure."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

OK, UNKNOWN, REFUSED = "ok", "unknown", "refused"
IDS_PER_WRITER = 10**12  # the id of a row is (writer + 1) * IDS_PER_WRITER + sequence
Report = Callable[[str, str, int, str], None]  # arguments: the client's name, kind of result, number and reason


class Record(NamedTuple):
    """The outcome of one insert.

    Attributes:
        kind: `ok`, `unknown` or `refused`.
        number: The id of the row.
        timestamp: The time of the reply, from time.monotonic().
    """

    kind: str
    number: int
    timestamp: float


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
        """Return whether rows were acknowledged and the comparison found no problem."""
        return self.summary == "good"

    @property
    def summary(self) -> str:
        """Return a summary of the verdict."""
        counts = {
            "lost": count_distinct(self.lost),
            "phantom": count_distinct(self.phantom),
            "duplicate": count_distinct(self.duplicates),
            "out of order": len(self.order),
            "different": len(self.differences),
        }
        problems = ", ".join(f"{count} {label}" for label, count in counts.items() if count)
        return problems or ("good" if self.acknowledged else "nothing was acknowledged")


def count_distinct(by_node: Mapping[str, Iterable[int]]) -> int:
    """Return the number of distinct ids across all nodes."""
    return len({number for numbers in by_node.values() for number in numbers})


def verdict(records: Iterable[Record], rows_by_node: Rows, end_time: float | None = None) -> Verdict:
    """Compare the records of all writers with the rows of every node.

    `end_time` is when the run ended, from time.monotonic(). It defaults to the time of the last record.
    Raises ValueError if `rows_by_node` is empty.
    """
    if not rows_by_node:
        raise ValueError("there are no rows to compare, because no node was read")
    records, rows = list(records), {node: list(rows) for node, rows in rows_by_node.items()}
    ids = {kind: {record.number for record in records if record.kind == kind} for kind in (OK, UNKNOWN, REFUSED)}
    kinds = Counter(record.kind for record in records)
    ids_by_node = {node: {row.number for row in node_rows} for node, node_rows in rows.items()}
    node_counts = Counter(number for numbers in ids_by_node.values() for number in numbers)
    return Verdict(
        acknowledged=kinds[OK],
        unknown=kinds[UNKNOWN],
        refused=kinds[REFUSED],
        lost=drop_empty({node: ids[OK] - numbers for node, numbers in ids_by_node.items()}),
        phantom=drop_empty({node: numbers - ids[OK] - ids[UNKNOWN] for node, numbers in ids_by_node.items()}),
        duplicates=drop_empty({node: duplicate_ids(node_rows) for node, node_rows in rows.items()}),
        order=(*order_violations(ids[OK], rows), *content_mismatches(rows)),
        differences=tuple(sorted(number for number, nodes in node_counts.items() if nodes < len(ids_by_node))),
        gap=longest_gap(records, end_time),
        in_a_row=longest_failure_streak(records),
    )


def drop_empty(ids: Mapping[str, Iterable[int]]) -> dict[str, tuple[int, ...]]:
    """Return the sorted ids by node, leaving out nodes that have none."""
    return {node: tuple(sorted(numbers)) for node, numbers in ids.items() if numbers}


def duplicate_ids(rows: Iterable[Row]) -> list[int]:
    """Return the ids that occur in more than one row."""
    return [number for number, count in Counter(row.number for row in rows).items() if count > 1]


def order_violations(acknowledged: set[int], rows_by_node: Rows) -> Iterator[str]:
    """Yield a message for each acknowledged row that is out of order.

    If one writer's rows are sorted by id, their sequence numbers must increase from each row to the next.
    """
    for node, rows in rows_by_node.items():
        last: dict[int, Row] = {}
        for row in sorted({row for row in rows if row.number in acknowledged}):
            previous = last.get(row.writer)
            if previous and row.sequence <= previous.sequence:
                yield (
                    f"{node}: writer {row.writer} has {row.sequence} after {previous.sequence}, at id {row.number}"
                )
            last[row.writer] = row


def content_mismatches(rows_by_node: Rows) -> Iterator[str]:
    """Yield a message for rows with the same id and different content, on one node or across nodes."""
    first_seen: dict[int, tuple[str, Row]] = {}
    for node, rows in rows_by_node.items():
        for row in rows:
            other_node, other = first_seen.setdefault(row.number, (node, row))
            if row != other:
                yield (
                    f"id {row.number}: writer {other.writer}, sequence {other.sequence} on {other_node}; "
                    f"writer {row.writer}, sequence {row.sequence} on {node}"
                )


def longest_gap(records: Iterable[Record], end_time: float | None = None) -> float:
    """Return the longest time without an acknowledgement from any writer, in seconds.

    The measured period runs from the first acknowledgement to the end of the run. If nothing was acknowledged,
    the period starts at the first record.
    """
    records = list(records)
    if not records:
        return 0.0
    all_times = [record.timestamp for record in records]
    ack_times = sorted(record.timestamp for record in records if record.kind == OK)
    times = [*(ack_times or [min(all_times)]), max(*all_times, end_time or 0.0)]
    return max(later - earlier for earlier, later in pairwise(times))


def longest_failure_streak(records: Iterable[Record]) -> int:
    """Return the largest number of consecutive failures of one writer."""
    longest = streak = 0
    previous = None
    for current in sorted(records, key=lambda record: record.number):
        same_writer = (
            previous is not None and previous.number // IDS_PER_WRITER == current.number // IDS_PER_WRITER
        )
        streak = 0 if current.kind == OK else streak + 1 if same_writer else 1
        longest, previous = max(longest, streak), current
    return longest


def format_table(results: Iterable[tuple[str, str, Verdict]]) -> str:
    """Format (mode, fault, verdict) tuples as a text table."""
    cells = [("mode", "fault", "gap", "lost", "verdict")] + [
        (mode, fault, f"{result.gap:.2f} s", str(count_distinct(result.lost)), result.summary)
        for mode, fault, result in results
    ]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    return "\n".join("  ".join(map(str.ljust, line, widths)).rstrip() for line in cells)
