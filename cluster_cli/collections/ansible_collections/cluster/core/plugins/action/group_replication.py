"""Decide which node starts a MySQL group, and let the other nodes join the group."""

from __future__ import annotations

import json
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.group_replication_plan import (
    NodeState,
    Plan,
    copy_receivers,
    describe_conflict,
    extra_transactions,
    plan_bootstrap,
)
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import ANSWER_SECONDS, NodeMessages

from cluster_node.mysql.group import Member, in_working_group

START_SECONDS = 120  # includes crash recovery


class ActionModule(ActionBase):  # type: ignore[misc]
    """Every node reports its state and computes the same plan. One node starts the group, then the others join."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.task_vars = task_vars or {}
        self.members: list[str] = self._task.args["members"]
        messages = NodeMessages(f"group-{self._task.args['name']}", self.task_vars)
        own_result = self._run_step("look")
        if "look" not in own_result:
            messages.publish("failed")
            return own_result
        own_result["look"]["live"] = in_working_group(
            [Member(*member) for member in own_result["look"].pop("members")]
        )
        states = self._exchange_states(messages, own_result["look"])
        without_health_check = [name for name, state in states.items() if not state.has_health_check]
        return self._follow_plan(messages, states, own_result) | {"without_health_check": without_health_check}

    def _follow_plan(
        self, messages: NodeMessages, states: dict[str, NodeState], own_result: dict[str, Any]
    ) -> dict[str, Any]:
        """Compute the plan, and do what it assigns to this node. An online member returns `own_result`."""
        decision = plan_bootstrap(states, self.members)
        if decision.refused:
            return {"failed": True, "msg": decision.refused}
        state = states[messages.node]
        if state.state == "ONLINE":
            return own_result
        if not decision.first and state.foreign:
            return {"failed": True, "msg": f"{messages.node} {describe_conflict([messages.node])}"}
        if not decision.first and (extra := extra_transactions(state, states)):
            return {
                "failed": True,
                "msg": f"{messages.node} has {len(extra)} transactions that the group does not have: {extra}. "
                f"It did not join, and its data was not changed. Next: cluster rejoin {messages.node} --dry-run",
            }
        if self._task.check_mode:
            return {"changed": True}
        return self._start(messages, decision, states)

    def _exchange_states(self, messages: NodeMessages, state: dict[str, Any]) -> dict[str, NodeState]:
        """Publish the state of this node, and return the states of all nodes."""
        messages.publish("state", json.dumps(state))
        rows = messages.states(self.members, ANSWER_SECONDS + START_SECONDS)
        return {name: NodeState(**row) for name, row in rows.items()}

    def _start(self, messages: NodeMessages, decision: Plan, states: dict[str, NodeState]) -> dict[str, Any]:
        """Start the group, or join it after it has started. Empty nodes first copy the group's data, if any."""
        is_first = decision.first == messages.node
        if decision.first and not is_first:
            messages.wait_for("succeeded", {decision.first}, self._timeout)
            if decision.first not in messages.senders("succeeded"):
                msg = (
                    f"the node did not join, because {decision.first} failed to start the group. "
                    f"Fix the error on {decision.first}, then run the same command again"
                )
                return {"failed": True, "msg": msg}
        outcome, receivers = "failed", copy_receivers(states, decision, self.members)
        # Only one node at a time copies the data. A donor (the node that sends the data) rejects a second
        # receiver, and the rejected node would retry for minutes.
        if messages.node in receivers:
            predecessors = {name for name in receivers[: receivers.index(messages.node)] if name in messages.nodes}
            messages.wait_for("succeeded", predecessors, self._timeout)
        try:
            result = self._run_step("begin" if is_first else "join", copy=messages.node in receivers)
            outcome = "failed" if result.get("failed") or result.get("unreachable") else "succeeded"
        finally:
            messages.publish(outcome)
        return result

    @property
    def _timeout(self) -> int:
        return int(self._task.args.get("timeout", 3600))

    def _run_step(self, step: str, *, copy: bool = False) -> dict[str, Any]:
        """Run the module on the node."""
        result: dict[str, Any] = self._execute_module(
            module_name="cluster.core.group_replication",
            module_args={**self._task.args, "step": step, "copy": copy},
            task_vars=self.task_vars,
        )
        return result
