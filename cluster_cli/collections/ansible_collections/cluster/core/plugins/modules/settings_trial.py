#!/usr/bin/python
"""If new settings need a restart, try them on one node of a database before the other nodes get them."""

import os
import shlex
import time
from collections.abc import Iterable
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import text_files, umask
from ansible_collections.cluster.core.plugins.module_utils.running_settings import (
    ARGUMENTS,
    Server,
    diff_settings,
    normalize_value,
    parse_options,
)
from ansible_collections.cluster.core.plugins.module_utils.settings_rollback import SettingsRollback

DOCUMENTATION = r"""
module: settings_trial
short_description: Try settings that need a restart on one node first
description:
  - If the settings of a running database change, the node with the lowest client load gets them first. The action
    plugin of the same name chooses that node.
  - If the server on that node does not start or is not healthy, its previous settings are restored, and the task
    fails with the errors of the server. The other nodes are not changed.
  - Tries nothing if no restart is needed, if the database is not running yet, or if only one node is healthy and
    clients are using it. In these cases, errors appear only later, when the settings are applied.
  - A server that has no free connection gets a higher C(max_connections) at once, so that the run can reach it.
options:
  name: {description: Name of the database., type: str, required: true}
  members: {description: 'The data nodes, in a fixed order.', type: list, elements: str, required: true}
  content: {description: The new text of C(config)., type: str, required: true}
  validate: {description: Command that checks the new text. C(%s) stands for its file., type: str, required: true}
  healthy:
    description: Shell command that succeeds when the server is a healthy member of the database cluster.
    type: str
    required: true
  in_use:
    description: Shell command that succeeds if clients use the server. It may print their load as a number.
    type: str
    required: true
  timeout: {description: Time limit in seconds for the server to become healthy., type: int, default: 600}
  step: {description: The step to run. Set by the action plugin., type: str, choices: [look, try], default: look}
extends_documentation_fragment: [cluster.core.running_settings]
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Try the settings on one node first
  cluster.core.settings_trial:
    name: shop-main
    members: [db1, db2, db3]
    settings: {innodb_read_io_threads: 8}
    content: "{{ lookup('cluster.core.template', 'settings.cnf.j2') }}"
    config: /etc/mysql/mariadb.conf.d/91-settings.cnf
    validate: sh -c 'mariadbd --defaults-file="$0" --user=mysql --help --verbose >/dev/null' %s
    unit: mariadb
    client: [mariadb, --no-defaults, --skip-ssl]
    healthy: mariadb -e 'DO 1'
    in_use: mariadb -e 'SHOW PROCESSLIST' | grep -q shop
"""

RETURN = r"""
able: {description: Whether the new settings can be tried on this node., type: bool, returned: for C(step=look)}
usage: {description: The client load of the server., type: int, returned: for C(step=look)}
"""

NAME_CASE = "lower_case_table_names"
NAME_CASE_AND_TABLES = """SELECT @@lower_case_table_names, EXISTS (SELECT 1 FROM information_schema.tables
WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema'))"""
ERROR_LOG = "/var/log/mysql/error.log"  # MySQL's log; MariaDB writes to the journal
MAX_ERRORS = 4


class Trial:
    """The database server of this node, and its new settings."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module, self.params = module, module.params
        self.server, self.rollback = Server(module), SettingsRollback(module)

    def run_shell(self, command: str) -> tuple[bool, str]:
        """Return whether a shell command succeeds, and its output."""
        rc, out, err = self.module.run_command(command, use_unsafe_shell=True)
        return rc == 0, out.strip()

    def state(self) -> dict[str, Any]:
        """Return whether the settings can be tried on this node, and the client load of the server."""
        if not self.module.check_mode:
            self.rollback.restore()  # undo an interrupted earlier trial, if any, and restart the server
        running = self.run_shell(f"systemctl is-active --quiet {self.params['unit']}")[0]
        if running and not self.module.check_mode:
            self.server.make_room()
        if not running or text_files.read(self.params["config"]) == self.params["content"]:
            return {"able": False, "usage": 0}
        self.check_name_case()
        if self.module.check_mode or not os.path.exists(self.params["config"]):
            return {"able": False, "usage": 0}
        self.validate()
        in_use, output = self.run_shell(self.params["in_use"])
        usage = int(output) if output.isdigit() else 1
        return {"able": self.run_shell(self.params["healthy"])[0], "usage": usage if in_use else 0}

    def check_name_case(self) -> None:
        """Fail if lower_case_table_names would change. The server would then no longer find existing tables."""
        before, after = (
            parse_options(text_files.read(self.params["config"])),
            parse_options(self.params["content"]),
        )
        if before.get(NAME_CASE) == after.get(NAME_CASE):
            return
        succeeded, output = self.server.query(NAME_CASE_AND_TABLES)
        current, has_tables = output.split() if succeeded else ("0", "0")
        wanted = normalize_value(after.get(NAME_CASE, "0"))
        if has_tables == "1" and current != wanted:
            self.module.fail_json(
                msg=f"{NAME_CASE} is {current} in this database and cannot be changed to {wanted}, "
                "because existing tables would not be found. Nothing was changed. Next: correct it in "
                "`settings` or `my_cnf`, then run: cluster up"
            )

    def validate(self) -> None:
        """Fail if the `validate` command rejects the new settings."""
        draft = os.path.join(os.path.dirname(self.params["config"]), ".cluster-trial")
        text_files.write(draft, self.params["content"], mode=0o644)
        try:
            rc, out, err = self.module.run_command(self.params["validate"].replace("%s", shlex.quote(draft)))
        finally:
            os.unlink(draft)
        if rc != 0:
            errors = (err.strip() or out.strip()).replace(draft, self.params["config"])
            path = self.params["config"]
            self.module.fail_json(
                msg=f"{path} was not replaced, because the server rejected the new text: {errors}"
            )

    def run(self) -> bool:
        """Apply the new settings. Return whether that needed a restart.

        Changes that need no restart are not reported here, because the module `server_settings` reports them.
        """
        before, after = (
            parse_options(text_files.read(self.params["config"])),
            parse_options(self.params["content"]),
        )
        changed = self.server.apply(diff_settings(before, after))
        if not changed:
            return False
        self.rollback.start(3 * self.params["timeout"])  # longer than `restart`, which can take 2 * timeout
        start_time = time.time()
        text_files.write(self.params["config"], self.params["content"], mode=0o644)
        if not self.restart():
            reason = self.read_errors(start_time)
            self.rollback.restore()
            is_healthy = self.wait_healthy()
            self.module.fail_json(msg=failure_message(self.params["unit"], changed, reason, is_healthy))
        self.rollback.accept()
        Server(self.module).save_record()  # a new object, because the restart changed the invocation ID
        return True

    def restart(self) -> bool:
        """Restart the server. Return whether it is healthy afterwards."""
        command = ["timeout", str(self.params["timeout"]), "systemctl", "restart", self.params["unit"]]
        return self.module.run_command(command)[0] == 0 and self.wait_healthy()

    def wait_healthy(self) -> bool:
        """Wait until the server is healthy. Return False if it fails or the timeout expires."""
        deadline = time.monotonic() + self.params["timeout"]
        while not self.run_shell(self.params["healthy"])[0]:
            has_failed = self.run_shell(f"systemctl is-failed --quiet {self.params['unit']}")[0]
            if has_failed or time.monotonic() > deadline:
                return False
            time.sleep(0.5)
        return True

    def read_errors(self, start_time: float) -> str:
        """Return the errors that the server reported since it was restarted."""
        since = ["--since", f"@{int(start_time)}", "--no-pager", "-o", "cat"]
        log = self.module.run_command(["journalctl", "-u", self.params["unit"], *since])[1]
        if os.path.exists(ERROR_LOG):
            start = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(start_time))
            log += "\n".join(line for line in text_files.read(ERROR_LOG).splitlines() if line[:19] >= start)
        errors = [line.partition("[ERROR]")[2].strip(" .") for line in log.splitlines() if "[ERROR]" in line]
        return "; ".join(list(dict.fromkeys(error for error in errors if "Aborting" not in error))[:MAX_ERRORS])


def failure_message(unit: str, changed: Iterable[str], reason: str, is_healthy: bool) -> str:
    """Return the message about a server that does not work with the new settings named in `changed`."""
    outcome = "and the server is running again" if is_healthy else "but the server is not healthy yet"
    return (
        f"{unit} does not work with the new {', '.join(sorted(changed))}: {reason or 'it logged no error'}. "
        f"The previous settings were restored, {outcome}. No other node was changed. "
        "Next: correct `settings` or `my_cnf` in the topology, then: cluster up"
    )


def main() -> None:
    umask.reset()
    required_str = {"type": "str", "required": True}
    module = AnsibleModule(
        argument_spec={
            **ARGUMENTS,
            "name": required_str,
            "members": {"type": "list", "elements": "str", "required": True},
            "content": required_str,
            "validate": required_str,
            "healthy": required_str,
            "in_use": required_str,
            "timeout": {"type": "int", "default": 600},
            "step": {"type": "str", "choices": ["look", "try"], "default": "look"},
        },
        supports_check_mode=True,
    )
    trial = Trial(module)
    if module.params["step"] == "look" or module.check_mode:
        module.exit_json(changed=False, **trial.state())
    module.exit_json(changed=trial.run())


if __name__ == "__main__":
    main()
