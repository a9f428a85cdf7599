"""The agent that reports a server's load."""

import pytest

from cluster_node.load_agent.load import RESOURCES, Load, pressure_files, waiting_share
from cluster_node.lvs.table import allowed_weights


def write(path, seconds):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"some avg10=0.00 avg60=0.00 avg300=0.00 total={round(seconds * 1e6)}\nfull total=0\n")


@pytest.mark.parametrize("capacity", [0.1, 0.15, 0.3, 0.6])
def test_the_weight_settles_without_oscillating(tmp_path, capacity):
    """A server saturates when it gets `capacity` of its traffic. The load balancer asks every two seconds."""
    write(file := tmp_path / "cpu", waited := 0.0)
    load, percent, seen = Load([file], 0), 100, []
    for second in range(1, 300):
        write(file, waited := waited + min(1, (percent / 100 / capacity) ** 2))
        load.sample(second)
        percent = load.percent(5) if second % 2 else percent
        seen.append(percent)
    assert 5 <= min(seen) <= seen[-1] <= 100 * capacity
    assert seen[-1] - min(seen) <= 2  # no overshoot
    assert max(seen[120:]) - min(seen[120:]) <= 1


def test_a_container_reads_its_own_pressure(tmp_path):
    (tmp_path / "proc/self").mkdir(parents=True)
    (tmp_path / "proc/self/cgroup").write_text("1:cpu:/x\n0::/node/system.slice/agent.service\n")
    assert pressure_files(tmp_path) == []
    for pattern in ("proc/pressure/%s", "sys/fs/cgroup/unified/node/%s.pressure"):
        for resource in RESOURCES:
            write(tmp_path / (pattern % resource), 0)
        assert pressure_files(tmp_path)[0] == tmp_path / (pattern % "cpu")


@pytest.mark.parametrize(("running", "share"), [(1, 0), (5, 0), (9, 0.5)])
def test_without_pressure_information_the_waiting_tasks_count(running, share):
    assert waiting_share(f"cpu 1 2\nprocs_running {running}\nprocs_blocked 0\n", 4) == share


def test_only_a_server_with_an_agent_may_have_less_than_its_weight():
    assert list(allowed_weights({"weight": 3})) == [3]
    assert list(allowed_weights({"weight": 3, "agent": {}})) == [1, 2, 3]
    assert list(allowed_weights({"weight": 0, "agent": {}})) == [0]
