"""What a master's page means for the status and the metrics."""

import pytest

from cluster_node.spark.main import describe_master, samples

ADDRESSES = {"n1": "10.0.0.1", "n2": "10.0.0.2", "n3": "10.0.0.3"}
WORKERS = [("10.0.0.1", "ALIVE"), ("10.0.0.1", "DEAD"), ("10.0.0.2", "DEAD"), ("10.0.0.3", "DECOMMISSIONED")]
PAGE = {
    "status": "ALIVE",
    "workers": [{"host": host, "state": state} for host, state in WORKERS],
    "activeapps": [{"state": "RUNNING"}, {"state": "WAITING"}],
    "cores": 2,
    "coresused": 2,
}


def test_an_earlier_process_of_a_worker_does_not_count() -> None:
    assert describe_master(PAGE, ADDRESSES)["workers"] == {"n1": "alive", "n2": None, "n3": "leaving"}


def test_the_active_master_reports_workers_and_applications() -> None:
    values = {(name, *labels.values()): value for name, labels, value in samples(describe_master(PAGE, ADDRESSES))}
    assert (values["master_active",], values["worker_alive", "n1"], values["worker_alive", "n2"]) == (1, 1, 0)
    assert (values["applications_running",], values["applications_waiting",]) == (1, 1)


@pytest.mark.parametrize(("page", "is_up"), [({"status": "STANDBY"}, 1), ({"status": "RECOVERING"}, 1), ({}, 0)])
def test_other_masters_report_only_themselves(page: dict[str, str], is_up: int) -> None:
    found = list(samples(describe_master(page, ADDRESSES)))
    assert found == [("server_up", {"server": "master"}, is_up), ("master_active", {}, 0)]
