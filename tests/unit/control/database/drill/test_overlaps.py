"""Samples show for how long two nodes accepted writes at the same time."""

import pytest

from cluster_cli.control.database.drill.overlaps import Sample, Spans, two_writer_seconds, union

ADDRESSES = {"db1": "a1", "db2": "a2", "db3": "a3"}


def make_samples(*values: tuple[float, bool, str]) -> list[Sample]:
    """Return samples of ten milliseconds each."""
    return [Sample(moment, moment + 0.01, yes, source) for moment, yes, source in values]


def steady_samples(begin: float, end: float, *, yes: bool, source: str = "") -> list[Sample]:
    """Return a sample every tenth of a second."""
    return make_samples(*((begin + i / 10, yes, source) for i in range(round((end - begin) * 10))))


def test_consecutive_writers_do_not_overlap() -> None:
    samples = {"db1": steady_samples(0, 3, yes=True), "db2": steady_samples(3, 6, yes=True)}
    assert two_writer_seconds(samples, None) == 0


def test_two_simultaneous_writers_are_detected() -> None:
    samples = {"db1": steady_samples(0, 3, yes=True), "db2": steady_samples(2, 6, yes=True)}
    assert two_writer_seconds(samples, None) == pytest.approx(0.9, abs=0.2)


def test_a_slow_sample_counts_only_from_its_end() -> None:
    late = [Sample(2.5, 3.4, True, ""), *steady_samples(3.5, 5, yes=True)]
    assert two_writer_seconds({"db1": steady_samples(0, 3.4, yes=True), "db2": late}, None) == 0


def test_a_primary_without_replicas_does_not_count_as_a_writer() -> None:
    replica = steady_samples(0, 2, yes=False, source="a1") + steady_samples(2, 6, yes=False, source="a2")
    samples = {"db1": steady_samples(0, 6, yes=True), "db2": steady_samples(2, 6, yes=True), "db3": replica}
    assert two_writer_seconds(samples, ADDRESSES) == 0
    samples["db2"] = steady_samples(1, 6, yes=True, source="a1")
    assert two_writer_seconds(samples, ADDRESSES) > 3


def test_a_writable_replica_needs_no_replica_of_its_own() -> None:
    replica = [sample._replace(alone=True) for sample in steady_samples(0, 6, yes=True, source="a1")]
    assert two_writer_seconds({"db1": steady_samples(0, 6, yes=True), "db2": replica, "db3": []}, ADDRESSES) > 5


@pytest.mark.parametrize(
    ("many", "one"),
    [
        ([], []),
        ([[(1.0, 2.0)], [(1.5, 3.0)]], [(1.0, 3.0)]),
        ([[(4.0, 5.0), (1.0, 2.0)], [(1.2, 1.4)]], [(1.0, 2.0), (4.0, 5.0)]),
    ],
)
def test_overlapping_spans_are_merged(many: list[Spans], one: Spans) -> None:
    assert union(many) == one
