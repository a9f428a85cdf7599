"""Check or record which secrets a node belongs to, as `cluster` does at its first contact."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.secret_names import RECOVERY_KEY
from cluster_cli.nodes.identity import READ_PROGRAM, parse_identity, write_program
from cluster_cli.runs.identity import new_record, refuse_other_secrets
from cluster_cli.security.secrets.declared import get_or_create_secret
from cluster_cli.security.secrets.store import Secrets


class ActionModule(ActionBase):  # type: ignore[misc]
    """See the documentation in modules/identity.py."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self._vars = task_vars or {}
        _, options = self.validate_argument_spec({"record": {"type": "bool", "default": False}})
        if "cluster_secrets" not in self._vars:
            return {"changed": False, "skipped": True, "msg": "the inventory names no secrets"}
        path, cluster = (self._templar.template(self._vars[key]) for key in ("cluster_secrets", "cluster_name"))
        node = parse_identity(self._run_program(READ_PROGRAM))
        identities = {self._vars["inventory_hostname"]: node}
        try:
            secrets = Secrets.open(Path(path), cluster)
            refuse_other_secrets(secrets, identities)
            if options["record"] and not self._task.check_mode:
                get_or_create_secret(secrets, RECOVERY_KEY)
                if (record := new_record(secrets, identities)) != node["record"]:
                    self._run_program(write_program(record))
        except ClusterError as error:
            raise AnsibleActionFail(str(error)) from None
        return {"changed": False}

    def _run_program(self, source: str) -> str:
        """Run a program on the node, and return its output."""
        result = self._execute_module("cluster.core.run_program", {"source": source}, task_vars=self._vars)
        if result.get("failed"):
            raise AnsibleActionFail(result.get("stderr") or result["msg"])
        return str(result["stdout"])
