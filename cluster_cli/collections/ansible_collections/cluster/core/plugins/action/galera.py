"""Decide which node starts a Galera group, and let the other nodes join the group one at a time."""

from __future__ import annotations

import fcntl
import json
import time
from collections.abc import Callable
from functools import partial
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import ANSWER_SECONDS, NodeMessages
from ansible_collections.cluster.core.plugins.plugin_utils.progress import report_progress, show_old_data

from cluster_cli.operations.existing import data_directory
from cluster_node.mariadb.galera_plan import (
    NodeState,
    Plan,
    find_conflict,
    plan_bootstrap,
    replaces_data,
)

PROGRESS_SECONDS = 5
REGROUP_SECONDS = 30  # how long to wait for a group to form again by itself after all nodes failed together


class ActionModule(ActionBase):  # type: ignore[misc]
    """Every node reports its state, and each computes the same plan from all states."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.task_vars = task_vars or {}
        lost_nodes = self._task.args.get("lost_nodes") or []
        self.members: list[str] = [name for name in self._task.args["members"] if name not in lost_nodes]
        messages = NodeMessages(f"galera-{self._task.args['name']}", self.task_vars)
        result = self._wait_for_stable_state()
        if "look" not in result:
            return self._give_up(messages, result)
        own_state = result["look"]
        data = {} if own_state.get("status") == "Primary" else self._inspect_data()
        states = self._exchange_states(messages, "state", own_state | data)
        if reason := find_conflict(messages.node, states):
            return self._refuse_to_join(messages, states, reason)
        if self._group_is_down(states):
            return self._form_group(messages, states, own_state, data)
        return self._follow_plan(messages, states, own_state)

    def _give_up(self, messages: NodeMessages, result: dict[str, Any]) -> dict[str, Any]:
        """Tell the other nodes not to wait for this one, and return this node's failed result."""
        messages.publish("failed")
        return result

    def _refuse_to_join(self, messages: NodeMessages, states: dict[str, NodeState], reason: str) -> dict[str, Any]:
        """Fail, because joining would destroy data that only this node has.

        If the data belongs to a database that `cluster` did not create, also disable Galera on this node, so that
        the node cannot join later.
        """
        messages.publish("failed")
        if states[messages.node].foreign and not self._task.check_mode:
            self._run_step("disable_galera")
        return {"failed": True, "msg": reason}

    def _group_is_down(self, states: dict[str, NodeState]) -> bool:
        """Return whether all nodes responded, and none of them is in a working group."""
        return set(self.members) <= set(states) and all(state.status != "Primary" for state in states.values())

    def _form_group(
        self, messages: NodeMessages, states: dict[str, NodeState], own_state: dict[str, Any], data: dict[str, Any]
    ) -> dict[str, Any]:
        """Compare the replication positions of all nodes, and then start the group.

        A running server is stopped first, because its position (seqno) is only known after it has stopped.
        """
        if self._task.check_mode:
            return {"changed": True}
        if states[messages.node].running:
            result = self._stop_server(states[messages.node])
            if "look" not in result:
                return self._give_up(messages, result)
            own_state = result["look"]
        states = self._exchange_states(messages, "stopped", own_state | data)
        return self._follow_plan(messages, states, own_state)

    def _stop_server(self, state: NodeState) -> dict[str, Any]:
        """Stop the server of this node.

        A server that runs without Galera is shut down cleanly. A server that waits for its group accepts no
        commands, so it is killed.
        """
        return self._run_step("stop" if state.alone else "kill")

    def _follow_plan(
        self, messages: NodeMessages, states: dict[str, NodeState], own_state: dict[str, Any]
    ) -> dict[str, Any]:
        """Start the server of this node, unless the server is already running or the plan forbids starting it."""
        decision, state = plan_bootstrap(states, self.members), states[messages.node]
        if decision.refused:
            if decision.unreachable and not state.running and not self._task.check_mode:
                move_aside = replaces_data(messages.node, states, "")
                return self._join_unreachable_group(messages.node, decision, move_aside=move_aside)
            return {"failed": True, "msg": decision.refused}
        if state.running:
            return {"changed": False, "look": own_state}
        if self._task.check_mode:
            return {"changed": True}
        return self._start(messages, decision, move_aside=replaces_data(messages.node, states, decision.first))

    def _inspect_data(self) -> dict[str, Any]:
        """Describe the contents of the data directory of a node that is outside the group."""
        output = self._low_level_execute_command(data_directory.report_command())
        if output["rc"] != 0:
            raise AnsibleActionFail(f"cannot read the data directory of this node: {output['stderr'].strip()}")
        content = data_directory.parse_report(output["stdout"])
        return {
            "data": "the data of a database" if content.joined else content.schema_summary,
            "joined": content.joined,
        }

    def _exchange_states(
        self, messages: NodeMessages, message: str, state: dict[str, Any]
    ) -> dict[str, NodeState]:
        """Publish the state of this node, and return the states of all nodes."""
        messages.publish(message, json.dumps(state))
        rows = messages.states(self.members, ANSWER_SECONDS + REGROUP_SECONDS, message)
        return {name: NodeState(**row) for name, row in rows.items()}

    def _wait_for_stable_state(self) -> dict[str, Any]:
        """Return the state of this node. If the node is waiting for its group, first give the group time to form.

        An inconsistent server never rejoins by itself, so it is stopped. Its data directory is renamed later,
        before it joins again.
        """
        deadline = time.monotonic() + REGROUP_SECONDS
        while True:
            result = self._run_step("look")
            state = result.get("look") or {}
            if state.get("status") == "Inconsistent":
                return {"look": state | {"running": False}} if self._task.check_mode else self._run_step("stop")
            waiting = state.get("running") and not state.get("alone") and state.get("status") != "Primary"
            if not waiting or time.monotonic() > deadline:
                return result
            time.sleep(1)

    def _start(self, messages: NodeMessages, decision: Plan, *, move_aside: bool) -> dict[str, Any]:
        """Start the group if the plan chose this node. Otherwise wait until no other node is joining, and join.

        If `move_aside` is true, the old data directory is renamed first.

        A joining node counts towards the group's quorum before it can serve clients, and its copy of the data
        loads another node. Neither matters in a new group without data. So there, the next node starts as soon as
        the group has accepted this one.
        """
        is_first = decision.first == messages.node
        if decision.first and not is_first:
            messages.wait_for("succeeded", {decision.first}, self._timeout)
        if decision.first in messages.senders("failed"):
            return {
                "failed": True,
                "msg": f"the server was not started, because {decision.first} failed to start the group",
            }
        with messages.lock.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            outcome = "failed"
            try:
                step = "begin" if is_first else "join"
                overlap = decision.empty and not is_first
                unlock = partial(fcntl.flock, lock, fcntl.LOCK_UN) if overlap else None
                result = self._run_step(step, timeout=PROGRESS_SECONDS, aside=move_aside, until_accepted=overlap)
                result = self._wait_until_joined(messages.node, result, unlock)
                outcome = "failed" if result.get("failed") or result.get("unreachable") else "succeeded"
            finally:
                messages.publish(outcome)
            return result

    def _wait_until_joined(
        self, node: str, result: dict[str, Any], on_accepted: Callable[[], None] | None = None
    ) -> dict[str, Any]:
        """Report the progress of a joining node until it has all data. Call `on_accepted` when its copy begins."""
        deadline = time.monotonic() + self._timeout
        if result.get("aside"):
            show_old_data(node, result["aside"])
        while not result.get("failed") and not result["joined"]:
            if time.monotonic() > deadline:
                return {"failed": True, "msg": f"the node was not synchronized after {self._timeout} s"}
            if on_accepted and result["receiving"]:
                on_accepted()
                on_accepted = None
            report_progress(node, f"joining the group, {result['megabytes']} MB received")
            result = self._run_step("wait", timeout=PROGRESS_SECONDS, until_accepted=bool(on_accepted))
        return result

    def _join_unreachable_group(self, node: str, decision: Plan, *, move_aside: bool) -> dict[str, Any]:
        """Try to join, in case a group is running on the unreachable nodes. Never create a group."""
        result = self._run_step("join", timeout=REGROUP_SECONDS, aside=move_aside)
        if result.get("failed") or not (result["joined"] or result["receiving"]):
            self._run_step("kill", back=result.get("aside", ""))
            return {"failed": True, "msg": decision.refused}
        return self._wait_until_joined(node, result)

    @property
    def _timeout(self) -> int:
        return int(self._task.args.get("timeout", 86400))

    def _run_step(self, step: str, **options: Any) -> dict[str, Any]:
        """Run the module on the node."""
        arguments = {**self._task.args, "step": step, **options}
        result: dict[str, Any] = self._execute_module(
            module_name="cluster.core.galera", module_args=arguments, task_vars=self.task_vars
        )
        return result
