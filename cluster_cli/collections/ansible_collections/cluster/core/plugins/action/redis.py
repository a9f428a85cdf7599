"""Choose the primary from which the new nodes of a cache (Redis or Valkey) replicate."""

from __future__ import annotations

import json
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.cache_primary import UnknownPrimaryError, choose_primary
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import ANSWER_SECONDS, NodeMessages


class ActionModule(ActionBase):  # type: ignore[misc]
    """Every node reports its state. Each new node then chooses the same primary and writes its configuration."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        name, servers = self._task.args["name"], self._task.args["servers"]
        messages = NodeMessages(f"cache-{name}", task_vars or {})
        result = self._run_step(task_vars, "look")
        if "answer" not in result:
            messages.publish("failed")
            return result
        messages.publish("state", json.dumps(result["answer"]))
        if not result["answer"]["missing"]:
            return result
        if self._task.check_mode:
            return {"changed": True}
        try:
            primary = choose_primary(messages.states(servers, ANSWER_SECONDS), servers)
        except UnknownPrimaryError as error:
            return {"failed": True, "msg": str(error)}
        return self._run_step(task_vars, "create", primary)

    def _run_step(self, task_vars: dict[str, Any] | None, *step: str) -> dict[str, Any]:
        """Run a step on the node."""
        result: dict[str, Any] = self._execute_module(
            module_name="cluster.core.redis",
            module_args={**self._task.args, "step": list(step)},
            task_vars=task_vars,
        )
        return result
