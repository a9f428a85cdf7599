"""The settings of a running MariaDB or MySQL server, and how they are changed without a restart."""

import json
import os
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils.sql_client import run_client
from ansible_collections.cluster.core.plugins.module_utils.systemctl import START_PROPERTY, start_time, unit_state

RECORDS = "/run/cluster/settings"
SIZE_UNITS = {"K": 2**10, "M": 2**20, "G": 2**30, "T": 2**40}
# The user can add lines to the server's configuration file. These lines are recorded as one setting with this
# name. Changing them always needs a restart.
EXTRA_LINES = "my_cnf"
ARGUMENTS = {
    "settings": {"type": "dict", "required": True},
    "my_cnf": {"type": "str", "default": ""},
    "config": {"type": "path", "required": True},
    "unit": {"type": "str", "required": True},
    "client": {"type": "list", "elements": "str", "required": True},
}


def sql_literal(value: object) -> str:
    """Return a value from the topology as an SQL literal: a size in bytes, a number or a string."""
    text = str(value)
    if text[:-1].isdigit() and text[-1].upper() in SIZE_UNITS:
        return str(int(text[:-1]) * SIZE_UNITS[text[-1].upper()])
    if text.lstrip("-").replace(".", "", 1).isdigit():
        return text
    return "'" + text.replace("\\", "\\\\").replace("'", "''") + "'"


def normalize_value(value: object) -> str:
    """Return a value in a normalized form, so that different spellings of the same value are equal."""
    text = sql_literal(value).strip("'").lower()
    return {"on": "1", "off": "0", "true": "1", "false": "0"}.get(text, text)


def set_statement(name: str, value: object) -> str:
    """Return the statement that changes a variable. None as the value restores the default."""
    return f"SET GLOBAL {name} = {'DEFAULT' if value is None else sql_literal(value)}"


def diff_settings(before: Mapping[str, Any], after: Mapping[str, Any]) -> dict[str, Any]:
    """Return the variables that have to change, with their new values. None means the default."""
    changed = {name: value for name, value in after.items() if before.get(name) != value}
    return changed | {name: None for name in before if name not in after}


def parse_options(text: str) -> dict[str, str]:
    """Return the options in a configuration file by name. A repeated option has all its values, one per line."""
    by_name: dict[str, str] = {}
    for line in text.splitlines():
        name, _, value = line.strip().partition("=")
        if name and name[0] not in "#;[":
            name = name.strip().replace("-", "_")
            by_name[name] = "\n".join([*([by_name[name]] if name in by_name else []), value.strip()])
    return by_name


class Server:
    """The running server, and the record of the settings that it uses."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module, self.params = module, module.params
        self.record = os.path.join(RECORDS, f"{self.params['unit']}.json")
        self.state = unit_state(module, self.params["unit"], "InvocationID", START_PROPERTY)

    def settings_in_use(self) -> dict[str, Any] | None:
        """Return the settings that the running server uses, or None if they are unknown.

        They come from the record that `save_record` wrote since the server's last start. Without such a record,
        they are the wanted settings, provided that the configuration file has not changed since that start.
        """
        try:
            with open(self.record, encoding="utf-8") as handle:
                record = json.load(handle)
        except (OSError, ValueError):
            record = {}
        if record.get("invocation") == self.state.get("InvocationID"):
            return record["settings"]
        if not os.path.exists(self.params["config"]):  # `cluster plan` before the first run
            return None
        started = start_time(self.state)
        return self.wanted_settings() if os.stat(self.params["config"]).st_ctime < started else None

    def wanted_settings(self) -> dict[str, Any]:
        """Return the settings that the server should use."""
        settings = {name: str(value) for name, value in self.params["settings"].items()}
        return settings | ({EXTRA_LINES: self.params["my_cnf"]} if self.params["my_cnf"] else {})

    def save_record(self) -> None:
        """Record that the server now uses the wanted settings."""
        os.makedirs(RECORDS, mode=0o755, exist_ok=True)
        with open(self.record + ".new", "w", encoding="utf-8") as handle:
            json.dump({"invocation": self.state.get("InvocationID"), "settings": self.wanted_settings()}, handle)
        os.rename(self.record + ".new", self.record)

    def query(self, sql: str) -> tuple[bool, str]:
        """Run SQL. Return whether the server accepted it, and its output."""
        rc, out, err = run_client(self.module, [*self.params["client"], "-BN"], sql)
        return rc == 0, out.strip()

    def set_variable(self, name: str, value: object) -> bool:
        """Change a variable of the running server. Return whether the server accepted the change."""
        return name != EXTRA_LINES and self.query(set_statement(name, value))[0]

    def make_room(self) -> None:
        """If the server is full and the wanted `max_connections` is higher, apply that setting at once.

        The other tasks of a run need connections before the settings have their turn.
        """
        wanted = self.wanted_settings().get("max_connections", "")
        if not wanted.isdigit():
            return
        succeeded, output = self.query("SELECT @@max_connections; SHOW GLOBAL STATUS LIKE 'Threads_connected'")
        if succeeded:
            limit, _, connected = output.split()
            if int(limit) <= int(connected) and int(limit) < int(wanted):
                self.set_variable("max_connections", wanted)

    def has_value(self, name: str, value: object) -> bool:
        """Return whether the running server already has this value, for example because it started with it."""
        if name == EXTRA_LINES or value is None:
            return False
        succeeded, current = self.query(f"SELECT @@GLOBAL.{name}")
        return succeeded and normalize_value(current) == normalize_value(value)

    def apply(self, changed: Mapping[str, Any]) -> list[str]:
        """Apply the settings that do not need a restart. Return the names of the other settings."""
        rejected = [name for name, value in changed.items() if not self.set_variable(name, value)]
        return [name for name in rejected if not self.has_value(name, changed[name])]
