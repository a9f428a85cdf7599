"""Send a node the files of a web site that it lacks, and let it remove those that were deleted."""

from __future__ import annotations

import hashlib
import json
import tarfile
from collections.abc import Mapping
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.node_programs import program_script
from cluster_cli.services.web.pages import site_files

OPTIONS = {"name": {"type": "str", "required": True}, "source": {"type": "str", "required": True}}


def digest(path: Path) -> str:
    """Return the SHA-256 digest of a file, or the target of a dangling link."""
    if not path.exists():
        return f"-> {path.readlink()}"
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


class ActionModule(ActionBase):  # type: ignore[misc]
    """See the documentation in modules/pages.py."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self._vars = task_vars or {}
        options = self.validate_argument_spec(OPTIONS)[1]
        try:
            return self._update(options["name"], options["source"])
        except (ClusterError, OSError) as error:
            raise AnsibleActionFail(str(error)) from None
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)  # noqa: SLF001

    def _update(self, name: str, source: str) -> dict[str, Any]:
        """Update the site, and return the task's result."""
        secrets = self._templar.template(self._vars.get("cluster_secrets", ""))
        folder = Path(self._find_needle("files", source)) if source else None
        files = site_files(folder, Path(secrets) if secrets else None) if folder else {}
        wanted = json.dumps({file: digest(path) for file, path in files.items()} if source else None)
        found = json.loads(self._run_step("compare", name, wanted))
        lines = [*(f"+{name}/{it}\n" for it in found["write"]), *(f"-{name}/{it}\n" for it in found["remove"])]
        if (lines or not found["recorded"]) and not self._task.check_mode:
            archive = [self._send({file: files[file] for file in found["write"]})] if found["write"] else []
            self._run_step("apply", name, wanted, *archive)
        return {"changed": bool(lines), "diff": {"prepared": "".join(lines)}}

    def _send(self, files: Mapping[str, Path]) -> str:
        """Send files as an archive, and return its path on the node."""
        remote = f"{self._make_tmp_path().rstrip('/')}/pages.tar"
        with NamedTemporaryFile() as local:
            with tarfile.open(local.name, "w") as archive:
                for name, path in files.items():
                    archive.dereference = path.exists()
                    archive.add(path, name)
            self._transfer_file(local.name, remote)
        return remote

    def _run_step(self, *arguments: str) -> str:
        """Run a step of the node's program, and return its output."""
        options = {"source": program_script("web.pages"), "arguments": list(arguments)}
        result = self._execute_module("cluster.core.run_program", options, task_vars=self._vars)
        if result.get("failed"):
            raise AnsibleActionFail(result.get("stderr") or result["msg"])
        return str(result["stdout"])
