"""The action that installs packages records exactly those that it added."""

from types import SimpleNamespace
from typing import Any

import pytest
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from cluster_cli.collections.ansible_collections.cluster.core.plugins.action.packages import ActionModule


class Node(ActionModule):
    """The action on a simulated node. The call with the number `failing` fails; the first has the number 1."""

    def __init__(self, failing: int = 0) -> None:
        self._task = SimpleNamespace(args={"name": ["haproxy"]}, check_mode=False)
        self.installed, self.recorded, self.calls, self.failing = ["shop"], list[str](), 0, failing

    def fails(self) -> bool:
        self.calls += 1
        return self.calls == self.failing

    def _low_level_execute_command(self, command: str) -> dict[str, Any]:
        if self.fails():
            return {"rc": 2, "stdout_lines": [], "stderr": "dpkg-query: error: cannot read the database"}
        if "haproxy" in command:
            return {"rc": 1, "stdout_lines": [], "stderr": "dpkg-query: no packages found matching haproxy"}
        return {"rc": 0, "stdout_lines": [f"{name} 1 installed" for name in self.installed], "stderr": ""}

    def _execute_module(self, module_name: str, module_args: dict[str, Any], **_: object) -> dict[str, Any]:
        if self.fails():
            return {"failed": True, "msg": "No space left on device"}
        (self.installed if module_name == "ansible.builtin.apt" else self.recorded).extend(module_args["name"])
        return {"changed": True}


@pytest.fixture(autouse=True)
def without_ansible(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ActionBase, "run", lambda *_: {})


def test_only_added_packages_are_recorded() -> None:
    node = Node()
    assert node.run()["changed"]
    assert node.recorded == ["haproxy"]


def test_a_failed_query_is_not_an_empty_list_of_packages() -> None:
    """Otherwise the user's packages would be recorded as added, and `cluster down` would remove them."""
    node = Node(failing=2)
    with pytest.raises(AnsibleActionFail, match="cannot read the database"):
        node.run()
    assert (node.installed, node.recorded) == (["shop"], [])


@pytest.mark.parametrize(("failing", "installed"), [(4, ["shop"]), (7, ["shop", "haproxy"])])
def test_the_task_fails_if_the_ledger_cannot_be_written(failing: int, installed: list[str]) -> None:
    node = Node(failing)
    with pytest.raises(AnsibleActionFail, match="No space left"):
        node.run()
    assert node.installed == installed
