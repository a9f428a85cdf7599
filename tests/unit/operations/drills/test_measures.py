"""The verdict of a drill is derived from the results of its clients."""

from cluster_cli.operations.drills.clients import Result
from cluster_cli.operations.drills.measures import (
    ClientMeasurement,
    measure_client,
    milestone_times,
    slo_violations,
)
from cluster_cli.topology.slo import Slo


def client_results(*times: float, kind: str = "ok", first: int = 1) -> list[Result]:
    return [Result("shop", at, kind, number, kind) for number, at in enumerate(times, first)]


def test_an_outage_is_the_longest_time_without_a_success() -> None:
    steady = [100 + i / 10 for i in range(20)]
    result = measure_client(
        "shop", [*client_results(*steady, 104.5), *client_results(102, 103, kind="refused")], 101, 104.6
    )
    assert (result.outage, result.outages) == (2.6, ((0.9, 3.5),))
    assert (result.requests, result.failed) == (13, 2)
    assert result.error == "refused"


def test_normal_pauses_are_not_an_outage() -> None:
    result = measure_client("shop", client_results(*(100 + i / 10 for i in range(50))), 101, 104.9)
    assert (result.outage, result.outages, result.lost) == (0, (), None)


def test_without_any_response_the_outage_lasts_to_the_end() -> None:
    assert measure_client("shop", [], 100, 107).outage == 7


def test_a_write_that_one_node_lacks_is_lost() -> None:
    """A write that got no response or was refused does not count as lost."""
    results = [*client_results(100, 100.1, 100.2), *client_results(100.3, kind="unknown", first=4)]
    assert measure_client("shop", results, 100, 100.3, [{1, 2, 3}, {1, 3}]).lost == 1
    assert measure_client("shop", results, 100, 100.3, [{1, 2, 3}, {1, 2, 3, 4}]).lost == 0


def test_each_objective_is_checked() -> None:
    slo = Slo.model_validate({"outage": "2s", "failed_requests": 5, "lost_writes": 1})
    good = ClientMeasurement("shop", requests=100, failed=5, outage=2.0, lost=1)
    bad = ClientMeasurement("shop", requests=100, failed=6, outage=2.1, lost=2)
    assert list(slo_violations(slo, [good])) == []
    assert list(slo_violations(slo, [good, bad])) == [
        "shop: 2.1 s without an answer, but the objective is 2 s",
        "shop: 6 % of requests failed, but the objective is 5 %",
        "shop: 2 acknowledged writes lost",
    ]


def test_detection_and_takeover_are_timed_on_the_nodes_without_the_fault() -> None:
    changes = [(99.0, "lb2", "uses shop/web1 again"), (100.1, "lb1", "stops using shop/web1")]
    changes += [(100.5, "lb2", "takes the virtual IP 10.0.0.1"), (120.0, "lb1", "takes the virtual IP 10.0.0.1")]
    client = ClientMeasurement("shop", requests=9, failed=0, outage=0.7, outages=((0.05, 0.75), (30, 31)))
    timings = milestone_times(changes, "lb1", 100, 115, [client])
    assert timings == {"detected": 0.5, "taken_over": 0.5, "served_again": 0.75}
    assert milestone_times([], "lb1", 100, 115, []) == {"detected": None, "taken_over": None, "served_again": None}


def test_a_short_outage_does_not_hide_the_long_one_that_follows() -> None:
    client = ClientMeasurement(
        "main", requests=9, failed=5, outage=31, outages=((0.0, 0.5), (1.0, 32.0), (33.0, 33.5))
    )
    assert milestone_times([], "db1", 100, 135, [client])["served_again"] == 32


def test_the_takeover_is_when_a_new_primary_accepts_writes() -> None:
    changes = [(101.0, "lb1", "stops using main/db1"), (103.0, "db2", "accepts writes")]
    assert milestone_times(changes, "db1", 100, 115, [])["taken_over"] == 3.0
