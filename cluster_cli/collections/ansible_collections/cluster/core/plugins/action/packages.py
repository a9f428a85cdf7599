"""Install missing packages. If all are installed, this takes one fast command."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

INDEX_SECONDS = 86400
NOT_FOUND = 1  # exit code of dpkg-query if it does not know one of the packages
OPTIONS = {
    "state": "present",
    "install_recommends": False,
    "policy_rc_d": 101,  # do not start services at installation
    "dpkg_options": "force-confdef,force-confold",
    "lock_timeout": 120,
    "update_cache": True,
    "update_cache_retries": 1,
}


class ActionModule(ActionBase):  # type: ignore[misc]
    """See the documentation of the module."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        wanted = self._task.args["name"]
        installed = self._installed(wanted)
        missing = [name for name in wanted if name not in installed]
        if not missing or self._task.check_mode:
            return {"changed": bool(missing), "missing": missing, "versions": installed}
        before, configured = self._installed(), self._installed(status="config-files")
        self._record([], [], [], task_vars)  # saves the state of the node before a package changes it
        result = self._install(missing, task_vars)
        after = self._installed()
        added, removed = sorted(after.keys() - before.keys()), sorted(before.keys() - after.keys())
        if added or removed:  # includes dependencies
            self._record(added, removed, [name for name in added if name in configured], task_vars)
        versions = {name: after[name] for name in wanted if name in after}
        return {**result, "missing": missing, "versions": versions}

    def _install(self, names: list[str], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Install packages. Retry with a fresh index, then with the old one if the mirror is down."""
        result = self._apt(names, INDEX_SECONDS, task_vars)
        if result.get("failed"):  # an old index can list files that the mirror no longer has
            result = self._apt(names, 0, task_vars)
        if result.get("failed"):  # skip the index update: it fails if any repository does not answer
            with_old_index = self._apt(names, None, task_vars)
            result = result if with_old_index.get("failed") else with_old_index
        return result

    def _record(
        self, added: list[str], removed: list[str], configured: list[str], task_vars: dict[str, Any] | None
    ) -> None:
        """Record installed and removed packages in the node's ledger, the list of changes that can be undone."""
        result = self._execute_module(
            module_name="cluster.core.packages",
            module_args={"name": added, "removed": removed, "configured": configured},
            task_vars=task_vars,
        )
        if result.get("failed"):
            why = result.get("module_stderr") or result.get("msg", "")
            raise AnsibleActionFail(f"cannot record the packages of this node for `cluster down`: {why}".strip())

    def _installed(self, names: Sequence[str] = (), status: str = "installed") -> dict[str, str]:
        """Return the versions of the packages with a status, among `names` or else among all packages."""
        words = " ".join(map(shlex.quote, names))
        shown = "${Package} ${Version} ${db:Status-Status}\\n"
        output = self._low_level_execute_command(f"dpkg-query --show --showformat='{shown}' {words}")
        if output["rc"] not in ((0, NOT_FOUND) if names else (0,)):
            why = output["stderr"].strip() or f"dpkg-query ended with exit code {output['rc']}"
            raise AnsibleActionFail(f"cannot list the packages of this node: {why}")
        rows = (line.split() for line in output["stdout_lines"])
        return {row[0]: row[1] for row in rows if len(row) == 3 and row[2] == status}

    def _apt(self, names: list[str], valid: int | None, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Install packages with ansible.builtin.apt.

        `valid` is the maximum age of the package index in seconds. With None, the existing index is not updated.
        """
        index = {"update_cache": False} if valid is None else {"cache_valid_time": valid}
        result: dict[str, Any] = self._execute_module(
            module_name="ansible.builtin.apt",
            module_args={**OPTIONS, "name": names, **index},
            task_vars=task_vars,
        )
        return result
