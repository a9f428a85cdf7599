"""The nodes of a replicated database carry out their plan together. Threads stand in for the nodes."""

from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible import constants
from ansible.plugins.action import ActionBase

from cluster_cli.collections.ansible_collections.cluster.core.plugins.action.replication import ActionModule
from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils.node_messages import wait_until

MEMBERS = ["db1", "db2", "db3"]
BLANK = {"running": True, "blank": True}
PRIMARY = {"running": True, "blank": False, "read_only": False, "master": True, "clients": 1}
PRIMARY |= {"position": "7-1-9", "history": "7-1-9"}
REPLICA = {"running": True, "blank": False, "follows": "db1", "io": "Yes", "sql": "Yes"}
REPLICA |= {"position": "7-1-9", "history": "7-1-9", "received": "7-1-9"}
DIVERGED = REPLICA | {"io": "No", "position": "7-3-12", "history": "7-3-12", "received": "7-3-12"}

StepResult = Callable[[], dict[str, Any]]


@dataclass
class Nodes:
    """A run of the task on all nodes.

    Attributes:
        states: The state of each node.
        overrides: Functions that replace the default, successful result of a step.
        executed: All steps that were run, as "NODE: STEP".
    """

    states: Mapping[str, dict[str, Any]]
    overrides: Mapping[str, StepResult] = field(default_factory=dict)
    executed: list[str] = field(default_factory=list)

    def run(self, **arguments: Any) -> dict[str, dict[str, Any]]:
        """Return the result of each node. The result of an unreachable node has only the key `unreachable`."""
        with ThreadPoolExecutor(len(self.states)) as pool:
            return dict(
                zip(self.states, pool.map(lambda node: self.result(node, arguments), self.states), strict=True)
            )

    def result(self, node: str, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the result of one node."""
        action = ActionModule.__new__(ActionModule)
        node_args = {name: value(node) if callable(value) else value for name, value in arguments.items()}
        args = {"name": "main", "members": MEMBERS, "timeout": 20, **node_args}
        action._task = SimpleNamespace(args=args, _uuid="1", check_mode=False)
        action._execute_module = lambda module_args, **_: self.step(node, module_args["step"])
        try:
            return action.run(None, {"inventory_hostname": node, "ansible_play_hosts": list(self.states)})
        except ConnectionError:
            return {"unreachable": True}

    def step(self, node: str, step: Sequence[str]) -> dict[str, Any]:
        """Return the result of a step on a node."""
        if step[0] == "look":
            return {"answer": self.states[node]}
        name = f"{node}: {' '.join(step)}"
        self.executed.append(name)
        return self.overrides[name]() if name in self.overrides else succeed()


@pytest.fixture(autouse=True)
def _folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(ActionBase, "run", lambda *_: {})


def succeed() -> dict[str, Any]:
    """Return the result of a step that succeeds."""
    return {"answer": {"position": "7-1-9", "bytes": 0, "seconds": 1}}


def refuse() -> dict[str, Any]:
    """Return the result of a step that the program on the node refuses."""
    return {"failed": True, "msg": "no space", "refused": True}


def failed_nodes(results: Mapping[str, dict[str, Any]]) -> list[str]:
    """Return the nodes whose task failed."""
    return [node for node, result in results.items() if result.get("failed") or result.get("unreachable")]


def test_a_diverged_replica_does_not_stop_the_repair_of_others(tmp_path: Path) -> None:
    def succeed_later() -> dict[str, Any]:
        wait_until(lambda: any(tmp_path.glob("*.failed.db3")), 10)
        wait_until(lambda: any(tmp_path.glob("*.failed.db2")), 0.5)  # db2 must not fail
        return succeed()

    nodes = Nodes(
        {"db1": PRIMARY, "db2": REPLICA | {"io": "No"}, "db3": DIVERGED}, {"db1: account": succeed_later}
    )
    assert failed_nodes(nodes.run()) == ["db3"]
    assert "db2: follow db1" in nodes.executed


def test_a_failed_copy_does_not_stop_the_next_one() -> None:
    """Copying the data to db2 fails on both the sending and the receiving node. db3 still gets its copy."""
    nodes = Nodes(
        {"db1": PRIMARY, "db2": BLANK, "db3": BLANK}, {"db1: give db2": refuse, "db2: receive db1 db1": refuse}
    )
    assert failed_nodes(nodes.run()) == ["db2"]
    assert "db3: receive db1 db1" in nodes.executed


def test_a_primary_without_replicas_reports_the_error_of_each_node(tmp_path: Path) -> None:
    """The primary's error names both causes: db2 is still copying at the timeout, and db3 lost its connection."""

    def copy_slowly() -> dict[str, Any]:
        wait_until(lambda: any(tmp_path.glob("*.failed.db1")), 10)
        return succeed()

    nodes = Nodes(
        {"db1": PRIMARY, "db2": BLANK, "db3": BLANK},
        {"db2: receive db1 db1": copy_slowly, "db3: receive db1 db1": lose_connection},
    )
    reason = nodes.run(timeout=1)["db1"]["msg"]
    assert "db2: it was not ready after 1 s" in reason
    assert "db3: the connection was lost" in reason


def lose_connection() -> dict[str, Any]:
    """Simulate a lost connection. The program on the node would keep running."""
    raise ConnectionError("the connection was lost")


@pytest.mark.parametrize(("answer", "opens"), [(refuse, True), (lose_connection, False)])
def test_the_old_primary_accepts_writes_again_only_if_the_new_one_does_not(
    answer: StepResult, opens: bool
) -> None:
    nodes = Nodes({"db1": PRIMARY, "db2": REPLICA, "db3": REPLICA}, {"db2: promote 7-1-9 5": answer})
    results = nodes.run(replace_primary=lambda node: node == "db1")
    assert ("db1: open" in nodes.executed) is opens
    assert ("unknown whether db2 accepts writes" in results["db1"]["msg"]) is not opens
