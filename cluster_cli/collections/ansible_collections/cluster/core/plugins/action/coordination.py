"""Start a coordination service (etcd or ZooKeeper), and add or remove its members one at a time."""

from __future__ import annotations

import fcntl
import json
import math
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.catch_up import follow_progress
from ansible_collections.cluster.core.plugins.plugin_utils.coordination_plan import (
    NodeState,
    UnknownStateError,
    is_new,
    returning_nodes,
)
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import ANSWER_SECONDS, NodeMessages
from ansible_collections.cluster.core.plugins.plugin_utils.progress import show_note, show_old_data

# A node's progress is shown until it stops for this long. The next step then decides how much longer to wait.
SHOW_SECONDS = 30


class StepFailedError(Exception):
    """A step failed on this node. The argument is the result of the module."""


class ActionModule(ActionBase):  # type: ignore[misc]
    """Each node reports its state, then forms a new cluster, starts with its own data, or joins a running one."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.task_vars, self.name = task_vars or {}, self._task.args["name"]
        self.messages = NodeMessages(f"{self.name}-{self._task._uuid}", self.task_vars)
        try:
            return self._ensure_membership()
        except StepFailedError as error:
            self.messages.publish("failed")
            result: dict[str, Any] = error.args[0]
            return result
        except Exception:  # the connection was lost; the other nodes must not wait for this one
            self.messages.publish("failed")
            raise

    def _ensure_membership(self) -> dict[str, Any]:
        """Make this node a voting member, then update the accounts and the member list of the cluster."""
        members, own_state = self._task.args["members"], NodeState(**self._run_step("look"))
        self.messages.publish("state", json.dumps(own_state._asdict()))
        rows = self.messages.states(members, ANSWER_SECONDS)
        states = {node: NodeState(**row) for node, row in rows.items()}
        has_former_members = any(state.former for state in states.values())
        if self._task.check_mode:
            return {
                "changed": not own_state.votes
                or has_former_members
                or bool(self._run_step("accounts").get("changes"))
            }
        returning = returning_nodes(states, members)
        states |= {node: NodeState(holds=True) for node in returning}
        if self.messages.node in returning:
            self._run_step("bring_back")
            own_state = states[self.messages.node]
        try:
            is_new_cluster = is_new(states, members)
        except UnknownStateError as error:
            self.messages.publish("failed")
            return {"failed": True, "msg": str(error)}
        if is_new_cluster:
            self._run_step("begin")
        elif own_state.holds and not own_state.votes:
            self._run_step("launch")
            self._show_progress()
            self._run_step("start")
        elif not own_state.votes:
            self._join(states)
        self.messages.publish("votes")
        changes = [*self._update_accounts(), *(self._remove_former_members(states) if has_former_members else [])]
        return {"changed": bool(changes) or not own_state.votes, "done": changes}

    def _join(self, states: Mapping[str, NodeState]) -> None:
        """Wait until all nodes with data are voting and no other node is joining. Then add this node.

        A node that lost its data is still on the member list, and no node can join while a listed member is
        missing. So every node that lost its data is first removed from the list (the step "withdraw").
        """
        empty_nodes = {node for node, state in states.items() if not state.votes and not state.holds}
        self.messages.wait_for("votes", states.keys() - empty_nodes, math.inf)  # or until they fail
        self._run_step_locked("withdraw")
        self.messages.publish("withdrawn")
        self.messages.wait_for("withdrawn", empty_nodes, math.inf)
        with self.messages.lock.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if old_data_path := self._run_step("join")["aside"]:
                show_old_data(self.messages.node, old_data_path)
            self._show_progress()
            self._run_step("finish_join")

    def _show_progress(self) -> None:
        """Show how far this node's server has copied or loaded the data."""
        follow_progress(self.messages.node, lambda: str(self._run_step("progress")["progress"]), SHOW_SECONDS)

    def _update_accounts(self) -> list[str]:
        """Create or update the accounts, and return the changes. Only the first node to get the lock does this."""
        with self.messages.lock.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if self.messages.senders("accounts"):
                return []
            changes: list[str] = self._run_step("accounts")["changes"]
            self.messages.publish("accounts")
        return changes

    def _remove_former_members(self, states: Mapping[str, NodeState]) -> list[str]:
        """Remove members that are not in the topology, provided that all other nodes are voting members.

        The first node to get the lock removes the former members, so the other nodes have nothing to do.
        """
        self.messages.wait_for("votes", states.keys(), math.inf)
        if self.messages.senders("failed"):
            return []
        removed: list[str] = self._run_step_locked("trim")["removed"]
        if removed:
            show_note(self.messages.node, f"removed from {self.name}: {', '.join(removed)}")
        return [f"remove member {name}" for name in removed]

    def _run_step_locked(self, step: str) -> dict[str, Any]:
        """Run a step on the node while holding the lock that all nodes share. Raises StepFailedError."""
        with self.messages.lock.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            return self._run_step(step)

    def _run_step(self, step: str) -> dict[str, Any]:
        """Run a step on the node. Raises StepFailedError."""
        result = self._execute_module(
            module_name="cluster.core.coordination",
            module_args={**self._task.args, "step": step},
            task_vars=self.task_vars,
        )
        if result.get("failed") or result.get("unreachable"):
            raise StepFailedError(result)
        reply: dict[str, Any] = result["answer"]
        return reply
