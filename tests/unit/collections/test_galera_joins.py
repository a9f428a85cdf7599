"""The order in which nodes join a Galera group. Threads stand in for the nodes."""

import time
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from ansible import constants

from cluster_cli.collections.ansible_collections.cluster.core.plugins.action import galera

JOINING = ["db2", "db3"]
COPY_SECONDS = 0.2


@pytest.mark.parametrize(("empty", "expected"), [(True, "join join"), (False, "join synchronized join")])
def test_nodes_join_at_the_same_time_only_if_the_group_is_empty(empty, expected, monkeypatch, tmp_path):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(galera, "report_progress", lambda *_: None)
    events = []

    def run_step(step, **_):
        if step == "wait":
            deadline = time.monotonic() + (20 if empty else COPY_SECONDS)
            while events.count("join") < len(JOINING) and time.monotonic() < deadline:
                time.sleep(0.01)
        events.append("synchronized" if step == "wait" else step)
        return {"joined": step == "wait", "receiving": True, "megabytes": 0}

    def join(node):
        action = galera.ActionModule.__new__(galera.ActionModule)
        action._task, action._run_step = SimpleNamespace(args={}), run_step
        messages = galera.NodeMessages("galera", {"inventory_hostname": node})
        return action._start(messages, galera.Plan(empty=empty), move_aside=False)["joined"]

    with ThreadPoolExecutor() as pool:
        assert all(pool.map(join, JOINING))
    assert " ".join(events).startswith(expected)
