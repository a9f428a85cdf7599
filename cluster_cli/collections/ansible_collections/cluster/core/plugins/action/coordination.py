"""Start a coordination service, and change its members one at a time."""

from __future__ import annotations

import fcntl
import json
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.coordination_plan import (
    NodeState,
    UnknownStateError,
    is_new,
)
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import ANSWER_SECONDS, NodeMessages
from ansible_collections.cluster.core.plugins.plugin_utils.progress import show_note, show_old_data

START_SECONDS, JOIN_SECONDS = 120, 7200


class StepFailedError(Exception):
    """A step failed on this node. The argument is the result of the module."""


class ActionModule(ActionBase):  # type: ignore[misc]
    """Every node reports its state. Then it forms a new cluster with the others, starts on its data, or joins."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.task_vars, self.name = task_vars or {}, self._task.args["name"]
        self.messages = NodeMessages(f"{self.name}-{self._task._uuid}", self.task_vars)
        try:
            return self._take_part()
        except StepFailedError as failed:
            self.messages.publish("failed")
            result: dict[str, Any] = failed.args[0]
            return result
        except Exception:  # the connection was lost; the other nodes must not wait for this one
            self.messages.publish("failed")
            raise

    def _take_part(self) -> dict[str, Any]:
        """Make this node a voting member, and correct the accounts and the members of the cluster."""
        members, here = self._task.args["members"], NodeState(**self._step("look"))
        self.messages.publish("state", json.dumps(here._asdict()))
        rows = self.messages.states(members, ANSWER_SECONDS)
        states = {node: NodeState(**row) for node, row in rows.items()}
        former = any(state.former for state in states.values())
        if self._task.check_mode:
            return {"changed": not here.votes or former or bool(self._step("accounts").get("changes"))}
        try:
            new = is_new(states, members)
        except UnknownStateError as error:
            return {"failed": True, "msg": str(error)}
        if new:
            self._step("begin")
        elif here.holds and not here.votes:
            self._step("start")
        elif not here.votes:
            self._join(states)
        self.messages.publish("votes")
        done = [*self._update_accounts(), *(self._remove_former_members(states) if former else [])]
        return {"changed": bool(done) or not here.votes, "done": done}

    def _join(self, states: Mapping[str, NodeState]) -> None:
        """Add this node to the cluster, once all nodes with data work and no other node is joining.

        First, every node that lost its data leaves the cluster, because no node can join while a member is
        missing.
        """
        empty = {node for node, state in states.items() if not state.votes and not state.holds}
        self.messages.wait_for("votes", states.keys() - empty, START_SECONDS)
        self._in_turn("withdraw")
        self.messages.publish("withdrawn")
        self.messages.wait_for("withdrawn", empty, START_SECONDS)
        if aside := self._in_turn("join")["aside"]:
            show_old_data(self.messages.node, aside)

    def _update_accounts(self) -> list[str]:
        """Create and correct the accounts, and return the changes. The first node to get here does it for all."""
        with self.messages.lock.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if self.messages.senders("accounts"):
                return []
            done: list[str] = self._step("accounts")["changes"]
            self.messages.publish("accounts")
        return done

    def _remove_former_members(self, states: Mapping[str, NodeState]) -> list[str]:
        """Remove members that are not in the topology, provided that all other nodes vote.

        The first node to get here removes them, and the later nodes find nothing left to do.
        """
        self.messages.wait_for("votes", states.keys(), JOIN_SECONDS)
        if self.messages.senders("failed"):
            return []
        removed: list[str] = self._in_turn("trim")["removed"]
        if removed:
            show_note(self.messages.node, f"removed from {self.name}: {', '.join(removed)}")
        return [f"remove member {name}" for name in removed]

    def _in_turn(self, step: str) -> dict[str, Any]:
        """Run a step on the node while holding the lock that all nodes share. Raises StepFailedError."""
        with self.messages.lock.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            return self._step(step)

    def _step(self, step: str) -> dict[str, Any]:
        """Run a step on the node. Raises StepFailedError."""
        result = self._execute_module(
            module_name="cluster.core.coordination",
            module_args={**self._task.args, "step": step},
            task_vars=self.task_vars,
        )
        if result.get("failed") or result.get("unreachable"):
            raise StepFailedError(result)
        answer: dict[str, Any] = result["answer"]
        return answer
