"""Choose the node on which new database settings are tried before the other nodes get them."""

from __future__ import annotations

import json
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import ANSWER_SECONDS, NodeMessages


class ActionModule(ActionBase):  # type: ignore[misc]
    """All nodes report their state. One node tries the settings while the others wait for its result."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.task_vars = task_vars or {}
        args = self._task.args
        messages = NodeMessages(f"trial-{args['name']}-{self._task._uuid}", self.task_vars)
        state: dict[str, Any] = {}
        try:
            state = self._run_step("look")
        finally:
            messages.publish("state", json.dumps({"able": False, "usage": 0, **state}, default=str))
        if state.get("failed") or self._task.check_mode:
            return state
        states = messages.states(args["members"], ANSWER_SECONDS)
        if failed_nodes := [name for name in states if states[name].get("failed")]:
            return unchanged_result(f"{failed_nodes[0]} rejected the settings")
        trial_node = least_used_node(states, args["members"])
        if trial_node == messages.node:
            return self._try_settings(messages)
        if trial_node:
            timeout = 3 * int(args.get("timeout", 600))
            messages.wait_for("succeeded", {trial_node}, timeout)
            if trial_node not in messages.senders("succeeded"):
                return unchanged_result(f"they failed on {trial_node}")
        return {"changed": False}

    def _try_settings(self, messages: NodeMessages) -> dict[str, Any]:
        """Try the settings on this node, and report the result to the others."""
        outcome = "failed"
        try:
            result = self._run_step("try")
            outcome = "failed" if result.get("failed") or result.get("unreachable") else "succeeded"
        finally:
            messages.publish(outcome)
        return result

    def _run_step(self, step: str) -> dict[str, Any]:
        """Run the module on the node."""
        result: dict[str, Any] = self._execute_module(
            module_name="cluster.core.settings_trial",
            module_args={**self._task.args, "step": step},
            task_vars=self.task_vars,
        )
        return result


def unchanged_result(reason: str) -> dict[str, Any]:
    """Return the result of a node that is not changed, because the new settings failed on another node."""
    return {"failed": True, "msg": f"the settings were not changed on this node, because {reason}"}


def least_used_node(states: dict[str, dict[str, Any]], members: list[str]) -> str:
    """Return the node with the lowest client load among those that can try the settings.

    Return "" if no node can try them, or if the only such node has clients. No other node could serve those
    clients during the trial.
    """
    candidates = {name: states[name]["usage"] for name in members if name in states and states[name]["able"]}
    chosen = min(candidates, key=lambda name: candidates[name], default="")
    return chosen if chosen and (len(candidates) > 1 or not candidates[chosen]) else ""
