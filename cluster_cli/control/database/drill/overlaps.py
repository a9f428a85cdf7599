"""Calculate how long two database nodes accepted writes at the same time, using samples of the nodes' states.

All functions are pure.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from itertools import combinations, pairwise
from typing import NamedTuple

Spans = list[tuple[float, float]]  # (begin, end) as Unix times
MAX_GAP_SECONDS = 1.0  # if two samples are further apart, the state between them counts as unknown


class Sample(NamedTuple):
    """A sample of a database server.

    Attributes:
        began: The Unix time before the queries.
        ended: The Unix time after the queries.
        writable: Whether the server accepted writes.
        source: The address from which the server replicated, or "" if it did not replicate.
        alone: Whether the server committed without waiting for a replica.
    """

    began: float
    ended: float
    writable: bool
    source: str
    alone: bool = False


def two_writer_seconds(samples: Mapping[str, list[Sample]], addresses: Mapping[str, str] | None) -> float:
    """Return for how many seconds two nodes certainly accepted writes at the same time.

    Args:
        samples: The samples of each node, by name.
        addresses: The address of each node, by name. Pass it only for semi-synchronous replication, where a
            primary cannot accept writes without a replica. In other modes, pass None.
    """
    accepted = {node: spans_where(rows, lambda row: row.writable) for node, rows in samples.items()}
    for node, address in (addresses or {}).items():
        others = (rows for name, rows in samples.items() if name != node)
        followed = (spans_where(rows, partial(replicates_from, address)) for rows in others)
        accepted[node] = intersection(
            accepted[node], union([spans_where(samples[node], lambda row: row.alone), *followed])
        )
    return sum(
        end - begin for one, other in combinations(accepted.values(), 2) for begin, end in intersection(one, other)
    )


def replicates_from(address: str, sample: Sample) -> bool:
    """Return whether the sampled server replicated from `address`."""
    return sample.source == address


def spans_where(samples: list[Sample], condition: Callable[[Sample], bool]) -> Spans:
    """Return the periods between two consecutive samples that both meet a condition."""
    return [
        (first.ended, second.began)
        for first, second in pairwise(samples)
        if condition(first) and condition(second) and first.ended < second.began <= first.ended + MAX_GAP_SECONDS
    ]


def intersection(one: Spans, other: Spans) -> Spans:
    """Return the overlaps of two sorted lists of spans. Within each list, no spans overlap."""
    overlaps, i, j = [], 0, 0
    while i < len(one) and j < len(other):
        begin, end = max(one[i][0], other[j][0]), min(one[i][1], other[j][1])
        if begin < end:
            overlaps.append((begin, end))
        i, j = (i + 1, j) if one[i][1] == end else (i, j + 1)
    return overlaps


def union(span_lists: Iterable[Spans]) -> Spans:
    """Return the sorted union of several lists of spans."""
    return list(_merge_spans(sorted(span for span_list in span_lists for span in span_list)))


def _merge_spans(ordered: Spans) -> Iterator[tuple[float, float]]:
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
