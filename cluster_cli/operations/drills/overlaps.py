"""For how long two database nodes accepted writes at the same time, according to their samples. Pure functions."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from itertools import combinations, pairwise
from typing import NamedTuple

Spans = list[tuple[float, float]]  # (begin, end) as Unix times
LONGEST_GAP = 1.0  # seconds between two samples; nothing is known about a longer time


class Sample(NamedTuple):
    """A sample of a database server.

    Attributes:
        began: The Unix time before the queries.
        ended: The Unix time after the queries.
        yes: Whether the server accepted writes.
        source: The address from which it replicated, or "".
        alone: Whether it committed without waiting for a replica.
    """

    began: float
    ended: float
    yes: bool
    source: str
    alone: bool = False


def two_writers(samples: Mapping[str, list[Sample]], addresses: Mapping[str, str] | None) -> float:
    """Return for how many seconds two nodes certainly accepted writes at the same time.

    Args:
        samples: The samples of each node, by name.
        addresses: The address of each node, by name. Only for semi-synchronous replication, where a primary needs
            a replica to accept writes. None in other modes.
    """
    accepted = {node: spans(rows, lambda row: row.yes) for node, rows in samples.items()}
    for node, address in (addresses or {}).items():
        others = (rows for name, rows in samples.items() if name != node)
        followed = (spans(rows, partial(replicates, address)) for rows in others)
        accepted[node] = common(accepted[node], union([spans(samples[node], lambda row: row.alone), *followed]))
    return sum(
        end - begin for one, other in combinations(accepted.values(), 2) for begin, end in common(one, other)
    )


def replicates(address: str, sample: Sample) -> bool:
    """Return whether the server of a sample replicated from an address."""
    return sample.source == address


def spans(samples: list[Sample], true: Callable[[Sample], bool]) -> Spans:
    """Return the periods between two consecutive samples that both meet a condition."""
    return [
        (first.ended, second.began)
        for first, second in pairwise(samples)
        if true(first) and true(second) and first.ended < second.began <= first.ended + LONGEST_GAP
    ]


def common(one: Spans, other: Spans) -> Spans:
    """Return the overlaps of two sorted lists of spans. Within each list, no spans overlap."""
    found, i, j = [], 0, 0
    while i < len(one) and j < len(other):
        begin, end = max(one[i][0], other[j][0]), min(one[i][1], other[j][1])
        if begin < end:
            found.append((begin, end))
        i, j = (i + 1, j) if one[i][1] == end else (i, j + 1)
    return found


def union(many: Iterable[Spans]) -> Spans:
    """Return the sorted union of several lists of spans."""
    return list(_merged(sorted(span for each in many for span in each)))


def _merged(ordered: Spans) -> Iterator[tuple[float, float]]:
    """Yield sorted spans, with overlapping ones merged."""
    begin = end = None
    for first, last in ordered:
        if begin is not None and end is not None and first <= end:
            end = max(end, last)
            continue
        if begin is not None and end is not None:
            yield begin, end
        begin, end = first, last
    if begin is not None and end is not None:
        yield begin, end
