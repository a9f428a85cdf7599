"""Show notes about a node. The CLI shows them again after the run."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.progress import show_note


class ActionModule(ActionBase):  # type: ignore[misc]
    """See the documentation in modules/notes.py."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        for text in self._task.args["texts"]:
            show_note((task_vars or {})["inventory_hostname"], text)
        return {"changed": False}
