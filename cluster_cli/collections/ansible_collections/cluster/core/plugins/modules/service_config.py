#!/usr/bin/python
"""Start a service, and reload or restart it if its configuration changed."""

import json
import os
import time
from collections.abc import Collection
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import ledger, previous_files, service_health, umask
from ansible_collections.cluster.core.plugins.module_utils.file_changes import checksum, last_change_time
from ansible_collections.cluster.core.plugins.module_utils.systemctl import (
    START_PROPERTY,
    WITHOUT_SYSV,
    start_time,
    systemctl,
    unit_log,
    unit_state,
)
from ansible_collections.cluster.core.plugins.module_utils.unit_comments import UNIT_FOLDER

DOCUMENTATION = r"""
module: service_config
short_description: Start a service, and reload or restart it if its configuration changed
description:
  - Starts a stopped service, and enables a disabled one.
  - Compares the checksum of the configuration with the one that was recorded at the last start or reload. Reloads
    or restarts the service if they differ.
  - Unlike an Ansible handler, this module also notices a file that was written by an earlier, interrupted run.
  - Running services are reloaded or restarted on one node at a time. The first failure stops the change on the
    other nodes. The action plugin of the same name controls the order.
  - If a running service is not healthy after the change, its previous files are restored, and the service is
    reloaded or restarted. The task still fails. The previous files are saved by M(cluster.core.managed_files).
  - The options are stored on the node. With them, the node reloads or restarts the service after it has renewed a
    certificate whose directory is in C(config) or C(restart_config). Nightly updates wait for C(may_restart).
options:
  service: {description: The systemd unit., type: str, required: true}
  config: {description: Files and directories that the service reads., type: list, elements: path, default: []}
  restart_config:
    description: Files and directories whose change needs a restart.
    type: list
    elements: path
    default: []
  restart_existing:
    description:
      - Applies to a service that was already running before C(cluster) first configured it. If true, a changed
        file in C(restart_config) restarts such a service as usual. If false, the first change of the service is
        only a reload, which interrupts no client. The files in C(restart_config) then take effect at the
        service's next start.
    type: bool
    default: true
  check: {description: Shell command that checks the configuration., type: str}
  reload: {description: Whether the unit supports reload., type: bool, default: true}
  healthy: {description: Health command. It is repeated until it succeeds or the timeout expires., type: str}
  parts:
    description:
      - Shell command that prints a line for each part of the service, in the format C(STATE GROUP/NAME); for
        example, C(up servers of shop/web1). The states are C(up), C(down) and C(starting).
      - The change fails if at least one part of a group was up before the change, and none is up afterwards.
    type: str
  timeout: {description: Time limit in seconds for the health command to succeed., type: int, default: 10}
  catch_up:
    description:
      - Command that prints, as a JSON string, how far a healthy service has caught up with the other nodes, and
        an empty string when it has. The next node is changed only then. Requires C(timeout).
      - The action plugin shows the text. It fails if there is no new text for C(timeout) seconds, and restores
        no files in that case.
    type: str
  roll_back:
    description: Whether the previous files are restored if the service is not healthy after the change.
    type: bool
    default: true
  helpers:
    description:
      - Other files and directories that the configuration uses. A rollback restores them together with the
        configuration. If only these files change, the service is not reloaded.
    type: list
    elements: path
    default: []
  enabled: {description: Whether the unit starts at boot., type: bool, default: true}
  canary:
    description: Whether the other nodes are changed in parallel after the first node is healthy.
    type: bool
    default: false
  start_last:
    description:
      - If true, a node on which the service is stopped waits before it starts the service. It waits until the
        change has been applied on all nodes on which the service is already running.
    type: bool
    default: false
  in_use:
    description:
      - Shell command that succeeds if clients use this node now, for example because it has a virtual address.
      - Such a node is changed after the others. The command may print the client load of the node as a
        number. The node that prints the highest load is changed last.
    type: str
  keep_running_if:
    description:
      - Shell command that succeeds if the service must not be restarted now, for example because it is a primary.
      - If it succeeds, a needed restart is omitted, and C(restart_omitted) is true. Let another node take over,
        then run the task again.
    type: str
  before_restart:
    description:
      - Shell command that lets another node take over. It runs right before the service is restarted.
      - If it fails, the service is restarted anyway, and C(note) has the reason.
    type: str
  may_restart:
    description:
      - Shell command that waits until the other nodes can do without this one. It runs right before a restart.
      - If it fails, the task fails, and the service keeps running.
    type: str
  done_before:
    description: The action that an earlier task has carried out. If no other is needed, the task reports this one.
    type: str
  look: {description: Only return the needed action. Set by the action plugin., type: bool, default: false}
  put_back:
    description: Only restore the previous files, after a failure on another node. Set by the action plugin.
    type: bool
    default: false
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Apply the configuration of haproxy
  cluster.core.service_config:
    service: haproxy
    config: [/etc/haproxy/haproxy.cfg]
    check: haproxy -c -q -f /etc/haproxy/haproxy.cfg
    healthy: curl -fsS http://127.0.0.1:8404/healthz
"""

RETURN = r"""
action:
  description:
    - The action that was carried out, one of none, enable, start, reload, restart.
    - In check mode and with C(look=true), the action that is needed.
  type: str
  returned: always
usage:
  description: The current client load of the node; 0 if no client uses it.
  type: int
  returned: for C(look=true)
note:
  description: Why C(before_restart) failed; empty if it did not fail. The action plugin shows this text.
  type: str
  returned: if the service was changed
restart_omitted:
  description: Whether a restart is needed, but was omitted because of C(keep_running_if).
  type: bool
  returned: if a restart was omitted
"""

RECORDS = "/run/cluster/applied"
CERTIFICATES = "/etc/cluster/certificates/"
DECLARATIONS = os.path.join(ledger.FOLDER, "services")  # cluster_node/base/declared_services.py reads them
DECLARED_OPTIONS = (
    *("service", "config", "restart_config", "reload", "canary"),
    *("check", "may_restart", "before_restart", "healthy", "timeout"),
)
DISRUPTIVE_ACTIONS = ("reload", "restart")
BEFORE_SECONDS = 2  # time limit of the health check that runs before a change; enough for a healthy service
OLD_PROCESS_SECONDS = 1  # after a reload, processes with the previous configuration may still respond briefly
PROPERTIES = (
    "ActiveState",
    START_PROPERTY,
    "InvocationID",
    "LoadState",
    "NeedDaemonReload",
    "UnitFileState",
)


class Service:
    """A systemd unit, and the record of the configuration that it uses."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module, self.params = module, module.params
        self.name = self.params["service"]
        self.record_path = os.path.join(RECORDS, f"{self.name}.json")
        self.is_active_command = f"systemctl is-active --quiet {self.name}"
        self.note = ""
        self.refresh()

    def refresh(self) -> None:
        """Read the state of the unit."""
        self.state = unit_state(self.module, self.name, *PROPERTIES)

    @property
    def running(self) -> bool:
        return self.state.get("ActiveState") in ("active", "reloading")

    def checksums(self) -> dict[str, str]:
        """Return the checksums of the files in `config` and in `restart_config`."""
        return {
            "config": checksum(self.params["config"]),
            "restart": checksum(self.params["restart_config"]),
        }

    def read_record(self) -> dict[str, Any]:
        """Return the record of the last start or reload; empty if the service has been restarted since then."""
        try:
            with open(self.record_path, encoding="utf-8") as handle:
                record = json.load(handle)
        except (OSError, ValueError):
            return {}
        return record if record.get("invocation") == self.state.get("InvocationID") else {}

    def record(self) -> None:
        """Record the configuration that the service uses now."""
        os.makedirs(RECORDS, mode=0o755, exist_ok=True)
        self.refresh()
        with open(self.record_path + ".new", "w", encoding="utf-8") as handle:
            json.dump({"invocation": self.state.get("InvocationID"), **self.checksums()}, handle)
        os.rename(self.record_path + ".new", self.record_path)

    def outdated_lists(self) -> set[str]:
        """Return which lists have files that the service has not read yet: "config", "restart", or both.

        "config" and "restart" stand for the options `config` and `restart_config`.

        A file that changed after the last start or reload counts as not read, even if its checksum equals the
        recorded checksum. The reason is that the service might have read another version in between. If there is
        no record, for example after a reboot, the change times of the files are compared with the start time of
        the service. The times also decide if the node has renewed a certificate by itself since the record.
        """
        lists = {"config": self.params["config"], "restart": self.params["restart_config"]}
        record, checksums = self.read_record(), self.checksums()
        read_at = os.stat(self.record_path).st_mtime if record else start_time(self.state)
        renewed_path = os.path.join(RECORDS, f"{self.name}.renewed")
        renewed_at = os.stat(renewed_path).st_mtime if os.path.exists(renewed_path) else 0

        def is_outdated(key: str, paths: list[str]) -> bool:
            renewed = [path for path in paths if path.startswith(CERTIFICATES) and os.path.isdir(path)]
            if renewed and renewed_at > read_at:
                others = last_change_time([path for path in paths if path not in renewed], with_folders=True)
                return others > read_at or last_change_time(renewed) > renewed_at
            if record:
                return record.get(key) != checksums[key] or last_change_time(paths) > read_at
            return last_change_time(paths, with_folders=True) >= read_at

        return {key for key, paths in lists.items() if is_outdated(key, paths)}

    def needed_action(self) -> str:
        """Return the action that is needed: none, enable, start, reload or restart."""
        if not self.running:
            return "start"
        outdated = self.outdated_lists()
        if "restart" in outdated and not self.is_first_change_of_existing():
            return "restart"
        if outdated:
            return "reload" if self.params["reload"] else "restart"
        if self.params["enabled"] and self.state.get("UnitFileState") == "disabled":
            return "enable"
        return "none"

    def is_first_change_of_existing(self) -> bool:
        """Return whether this is the first change of a service that was running before `cluster` configured it.

        Such a change is only a reload. The result is always false if the option `restart_existing` is set.
        """
        if self.params["restart_existing"]:
            return False
        changes = ledger.read()
        return self.name not in changes["services"] + changes["taken_over"]

    def usage(self) -> int:
        """Return the current client load of this node; 0 if no client uses it."""
        if not self.params["in_use"]:
            return 0
        rc, out, err = self.module.run_command(self.params["in_use"], use_unsafe_shell=True)
        return 0 if rc else int(out) if out.strip().isdigit() else 1

    def restart_is_forbidden(self, action: str) -> bool:
        """Return whether the action is a restart, and the command `keep_running_if` forbids it now."""
        if action != "restart" or not self.params["keep_running_if"]:
            return False
        return self.module.run_command(self.params["keep_running_if"], use_unsafe_shell=True)[0] == 0

    def prepare_unit(self, unchanged: Collection[str] = ()) -> None:
        """Enable the unit, and make systemd read changed unit files. One daemon-reload serves both purposes.

        systemd does not notice new drop-in directories. So any file of `config` or `restart_config` that is below
        /etc/systemd/system causes a daemon-reload, unless the file is in `unchanged`. Unneeded daemon-reloads are
        avoided, because each one takes much longer than starting the service.
        """
        enabling = self.params["enabled"] and self.state.get("UnitFileState") == "disabled"
        if enabling:
            self.module.run_command(["systemctl", "enable", "--no-reload", self.name], environ_update=WITHOUT_SYSV)
        listed = {*self.params["config"], *self.params["restart_config"]}.difference(unchanged)
        changed = self.state.get("NeedDaemonReload") or any(path.startswith(UNIT_FOLDER) for path in listed)
        if enabling or changed:
            systemctl(self.module, "daemon-reload")

    def validate_config(self) -> str:
        """Run the `check` command. Return its errors, or "" if it accepts the configuration."""
        if not self.params["check"]:
            return ""
        rc, out, err = self.module.run_command(self.params["check"], use_unsafe_shell=True)
        return "" if rc == 0 else err.strip() or out.strip() or f"exit code {rc}"

    def apply(self, action: str) -> str:
        """Carry out the action. Return systemd's error; empty if there is none."""
        if action == "start":
            ledger.add("services", [self.name])
        elif self.is_first_change_of_existing():
            ledger.add("taken_over", [self.name])
        is_current = action == "reload" and self.read_record() and "restart" not in self.outdated_lists()
        self.prepare_unit(unchanged=self.params["restart_config"] if is_current else ())
        if action == "enable":
            return ""
        if action == "start":
            systemctl(self.module, "reset-failed", self.name)
        if action == "restart":
            self.prepare_restart()
        error = self.call_systemd(action)
        return error and f"systemctl {action} {self.name} failed: {error}"

    def prepare_restart(self) -> None:
        """Run the command `before_restart`. If it fails, keep the reason as a note for the user."""
        if command := self.params.get("before_restart"):
            rc, out, err = self.module.run_command(command, use_unsafe_shell=True)
            if rc:
                reason = err.strip() or f"exit code {rc}"
                self.note = f"{self.name} was restarted although no other node took over: {reason}"

    def call_systemd(self, action: str) -> str:
        """Start, reload or restart the service. Return the error; empty if there is none."""
        succeeded, output = systemctl(self.module, action, self.name)
        if not succeeded and action == "reload" and self.has_stopped():
            succeeded, output = systemctl(self.module, "restart", self.name)
        return "" if succeeded else output or "no reason was given"

    def has_stopped(self) -> bool:
        """Return whether the service has stopped, for example because its old configuration was invalid."""
        return self.module.run_command(["systemctl", "is-active", "--quiet", self.name])[0] != 0

    def health_check(self, command: str | None) -> service_health.Health:
        """Return a health check of the service that uses this command."""
        params = self.params
        return service_health.Health(
            self.module, command or self.is_active_command, params.get("parts"), params["timeout"]
        )

    def change(self, action: str) -> None:
        """Carry out the action. If the service is then unhealthy, restore its previous files, and fail."""
        if rejection := self.validate_config():
            self.restore_files()
            msg = f"{self.name} was not changed, because its configuration is invalid: {rejection}"
            self.module.fail_json(msg=msg)
        if action == "restart" and (command := self.params.get("may_restart")):
            rc, _, err = self.module.run_command(command, use_unsafe_shell=True)
            if rc:
                self.module.fail_json(msg=f"{self.name} was not restarted: {err.strip()}")
        old_health = self.health_check(service_health.last_command(self.name))
        problem_before, working = "", set()
        # After a reload, a process with the old configuration can still respond, and hide a failure. That can only
        # happen if the old configuration passes the new health check.
        old_process_passes = action == "reload" and not self.health_check(self.params["healthy"]).problem()
        if action in DISRUPTIVE_ACTIONS:
            problem_before = old_health.wait(set(), BEFORE_SECONDS) if self.changed_files() else ""
            working = old_health.working()
        error = self.apply(action)
        if not error and (problem := self.wait_until_healthy(working, old_process_passes)):
            error = f"{self.name} is not healthy {self.params['timeout']} s after `systemctl {action}`: {problem}"
        if error:
            journal = unit_log(self.module, self.name)
            undo_message = (
                self.undo(action, old_health, problem_before, working) if action in DISRUPTIVE_ACTIONS else ""
            )
            self.module.fail_json(msg=f"{error}\n{undo_message}".strip(), journal=journal)
        self.record()
        self.accept()

    def wait_until_healthy(self, working: set[str], old_process_passes: bool) -> str:
        """Wait until the service is healthy after an action. Return the problem, or "" if it is healthy.

        If a process with the old configuration could pass the check, repeat the check when that process is gone.
        """
        health = self.health_check(self.params["healthy"])
        problem = health.wait(working)
        if problem or not old_process_passes:
            return problem
        time.sleep(OLD_PROCESS_SECONDS)
        return health.wait(working)

    def undo(self, action: str, old_health: service_health.Health, problem_before: str, working: set[str]) -> str:
        """Run the service with its previous configuration.

        Return a sentence about the result, or "" if nothing changed.

        Args:
            action: The action that failed, "reload" or "restart".
            old_health: The health check of the previous configuration.
            problem_before: The problem that the service had before the change; empty if it was healthy.
            working: The parts of the service that were up before the change.
        """
        changed = self.changed_files()
        subject = f"The change of {', '.join(changed)}"
        if not changed:
            return ""
        if problem_before:
            return f"{subject} was not undone, because {self.name} was not healthy before either: {problem_before}"
        if rejection := self.restore_files():
            return f"{subject} was not undone, because the previous configuration is invalid: {rejection}"
        self.refresh()
        self.prepare_unit()
        for verb in dict.fromkeys([action, "restart"]):
            systemctl(self.module, "reset-failed", self.name)
            self.call_systemd(verb)  # ignore errors: the service might still run with its previous configuration
            if not (problem := old_health.wait(working)):
                self.record()
                return f"{subject} was undone, and {self.name} is healthy with its previous configuration."
        return f"{subject} was undone, but {self.name} is not healthy with its previous configuration: {problem}"

    def changed_files(self) -> list[str]:
        """Return the files of the service that have changed since it was last healthy."""
        if not self.params["roll_back"]:
            return []
        return previous_files.list_backed_up(self.files())

    def files(self) -> list[str]:
        """Return all files and directories that the service uses."""
        return [*self.params["config"], *self.params["restart_config"], *self.params["helpers"]]

    def restore_files(self) -> str:
        """Restore the previous files, unless the `check` command rejects them. Return the command's errors."""
        changed = self.changed_files()
        new = previous_files.restore(changed)
        if changed and (rejection := self.validate_config()):
            previous_files.write(new)
            return rejection
        previous_files.discard(changed)
        return ""

    def accept(self) -> None:
        """Delete the previous files, because the service uses the current ones."""
        previous_files.discard(previous_files.list_backed_up(self.files()))
        service_health.record_command(self.name, self.params["healthy"])

    def declare(self) -> None:
        """Store the options of a service that uses a certificate, or that has its own check before a restart."""
        path = os.path.join(DECLARATIONS, f"{self.name}.json")
        if self.params.get("may_restart") or any(file.startswith(CERTIFICATES) for file in self.files()):
            os.makedirs(ledger.FOLDER, mode=0o700, exist_ok=True)
            os.makedirs(DECLARATIONS, mode=0o700, exist_ok=True)
            ledger.write_json(path, {option: self.params.get(option) for option in DECLARED_OPTIONS})


def main() -> None:
    umask.reset()
    paths = {"type": "list", "elements": "path", "default": []}
    module = AnsibleModule(
        argument_spec={
            "service": {"type": "str", "required": True},
            "config": paths,
            "restart_config": paths,
            "restart_existing": {"type": "bool", "default": True},
            "check": {"type": "str"},
            "reload": {"type": "bool", "default": True},
            "healthy": {"type": "str"},
            "parts": {"type": "str"},
            "timeout": {"type": "int", "default": 10},
            "enabled": {"type": "bool", "default": True},
            "catch_up": {"type": "str"},
            "done_before": {"type": "str"},
            "canary": {"type": "bool", "default": False},
            "start_last": {"type": "bool", "default": False},
            "in_use": {"type": "str"},
            "keep_running_if": {"type": "str"},
            "before_restart": {"type": "str"},
            "may_restart": {"type": "str"},
            "roll_back": {"type": "bool", "default": True},
            "helpers": paths,
            "look": {"type": "bool", "default": False},
            "put_back": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    service = Service(module)
    if module.params["put_back"]:
        service.restore_files()
        module.exit_json(changed=True)
    if service.state.get("LoadState") == "not-found" and not module.check_mode:
        module.fail_json(msg=f"the unit {service.name} does not exist on this node. Is its package installed?")
    if not module.check_mode:
        service.declare()
    action = service.needed_action()
    if service.restart_is_forbidden(action):
        # `cluster plan` must show the restart.
        module.exit_json(changed=module.check_mode, action="none", restart_omitted=True)
    if action == "none" and not module.check_mode:
        service.accept()
    if action == "none" or module.check_mode or module.params["look"]:
        read_only = module.params["look"]
        usage = service.usage() if read_only and action != "none" else 0
        module.exit_json(
            changed=action != "none" and not read_only, action=action, running=service.running, usage=usage
        )
    service.change(action)
    module.exit_json(changed=True, action=action, note=service.note)


if __name__ == "__main__":
    main()
