"""Wait until a node has finished its work, and show the progress."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.catch_up import follow_progress, progress_text


class ActionModule(ActionBase):  # type: ignore[misc]
    """See the documentation in modules/wait_for_work.py."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        args, node = self._task.args, (task_vars or {})["inventory_hostname"]

        def ask() -> str:
            return progress_text(
                self._execute_module("ansible.legacy.command", {"cmd": args["command"]}, None, task_vars)
            )

        if not self._task.check_mode and (stalled := follow_progress(node, ask, int(args["patience"]))):
            return {
                "failed": True,
                "msg": f"no progress for {args['patience']} s: {stalled}. Next: {args['hint']}",
            }
        return {"changed": False}
