"""The state of a standby server (a replica for local use) is exported as Prometheus metrics."""

from pathlib import Path

from cluster_node.standby import state


def test_metrics_show_whether_a_copy_replicates_and_its_lag(home: Path) -> None:
    following = {"running": True, "diverged": False, "io": "Yes", "sql": "Yes"}
    state.write_metrics({**following, "lag": 3600.0}, "main")
    text = (home / "standby.prom").read_text()
    assert 'cluster_standby_follows{database="main"} 1\n' in text
    assert 'cluster_standby_lag_seconds{database="main"} 3600.0\n' in text
    for changes, diverged in (({"running": False}, 0), ({"diverged": True}, 1)):
        state.write_metrics(following | changes, "main")
        assert (home / "standby.prom").read_text().splitlines() == [
            'cluster_standby_follows{database="main"} 0',
            f'cluster_standby_diverged{{database="main"}} {diverged}',
        ]
