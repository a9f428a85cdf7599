"""Register the hosts of a cluster in the user's Zabbix, from the control machine."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from cluster_node.base.errors import RefusedError
from cluster_node.zabbix.api import connect
from cluster_node.zabbix.hosts import register


class ActionModule(ActionBase):  # type: ignore[misc]
    """See the documentation in modules/zabbix_hosts.py."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        args = self._task.args
        try:
            with connect(args["url"], args["token"], args.get("authority", "")) as api:
                changes = register(api, args["request"], args.get("keys", {}), dry=self._task.check_mode)
        except RefusedError as error:
            return {"failed": True, "msg": str(error)}
        return {"changed": bool(changes), "diff": {"prepared": "\n".join(changes)}}
