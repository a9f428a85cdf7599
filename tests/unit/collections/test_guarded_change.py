"""When a node whose change was not confirmed counts as lost."""

from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible_collections.cluster.core.plugins.action.network import ActionModule
from ansible_collections.cluster.core.plugins.plugin_utils import guarded_change

ROLLBACK = 40


@pytest.mark.parametrize("timeout", [1, 10, 90])
@pytest.mark.parametrize(
    ("returns", "message"), [(True, "restored the previous state"), (False, "is unreachable")]
)
def test_a_node_is_tried_after_its_rollback_whatever_the_timeout_of_ssh(monkeypatch, timeout, returns, message):
    clock = SimpleNamespace(now=0, monotonic=lambda: clock.now)
    monkeypatch.setattr(guarded_change, "time", clock)

    def call(_variables, step, **_):
        if step == "load":
            return {"token": "t", "caller": "10.0.0.1 50000 10.0.0.2 22"}
        if returns and clock.now > ROLLBACK:
            return {"failed": True, "rolled_back": True}
        clock.now += timeout
        raise AnsibleConnectionFailure("Connection timed out")

    action = ActionModule.__new__(ActionModule)
    action._task, action._call = SimpleNamespace(args={"rollback": ROLLBACK}), call
    action._connection = SimpleNamespace(reset=lambda: None)
    assert message in action._load_and_confirm({})["msg"]
