"""The settings of a running MariaDB or MySQL server, and how they are changed without a restart."""

import json
import os

from ansible_collections.cluster.core.plugins.module_utils.systemctl import SHOW, STARTED, start_time

RECORDS = "/run/cluster/settings"
UNITS = {"K": 2**10, "M": 2**20, "G": 2**30, "T": 2**40}
# The user's additional lines are recorded as a setting with this name. A change of them always needs a restart.
LINES = "my_cnf"
ARGUMENTS = {
    "settings": {"type": "dict", "required": True},
    "my_cnf": {"type": "str", "default": ""},
    "config": {"type": "path", "required": True},
    "unit": {"type": "str", "required": True},
    "client": {"type": "list", "elements": "str", "required": True},
}


def literal(value):
    """Return a value from the topology as an SQL literal: a size in bytes, a number or a string."""
    text = str(value)
    if text[:-1].isdigit() and text[-1].upper() in UNITS:
        return str(int(text[:-1]) * UNITS[text[-1].upper()])
    if text.lstrip("-").replace(".", "", 1).isdigit():
        return text
    return "'" + text.replace("\\", "\\\\").replace("'", "''") + "'"


def normalized(value):
    """Return a value in a normalized form, so that different spellings of the same value are equal."""
    text = literal(value).strip("'").lower()
    return {"on": "1", "off": "0", "true": "1", "false": "0"}.get(text, text)


def statement(name, value):
    """Return the statement that changes a variable. None as the value restores the default."""
    return f"SET GLOBAL {name} = {'DEFAULT' if value is None else literal(value)}"


def difference(before, now):
    """Return the variables that have to change, with their new values. None means the default."""
    changed = {name: value for name, value in now.items() if before.get(name) != value}
    return changed | {name: None for name in before if name not in now}


def options(text):
    """Return the options in a configuration file by name. A repeated option has all its values, one per line."""
    by_name = {}
    for line in text.splitlines():
        name, _, value = line.strip().partition("=")
        if name and name[0] not in "#;[":
            name = name.strip().replace("-", "_")
            by_name[name] = "\n".join([*([by_name[name]] if name in by_name else []), value.strip()])
    return by_name


class Server:
    """The running server, and the record of the settings that it uses."""

    def __init__(self, module):
        self.module, self.params = module, module.params
        self.record = os.path.join(RECORDS, f"{self.params['unit']}.json")
        shown = module.run_command([*SHOW, "-p", f"InvocationID,{STARTED}", self.params["unit"]])[1]
        self.state = dict(line.split("=", 1) for line in shown.splitlines() if "=" in line)

    def settings_in_use(self):
        """Return the settings in use: those on record, or those read at startup. Return None if unknown."""
        try:
            with open(self.record, encoding="utf-8") as handle:
                record = json.load(handle)
        except (OSError, ValueError):
            record = {}
        if record.get("invocation") == self.state.get("InvocationID"):
            return record["settings"]
        if not os.path.exists(self.params["config"]):  # `cluster plan` before the first run
            return None
        started = start_time(self.state.get(STARTED, ""))
        return self.wanted_settings() if os.stat(self.params["config"]).st_ctime < started else None

    def wanted_settings(self):
        """Return the settings that the server should use."""
        settings = {name: str(value) for name, value in self.params["settings"].items()}
        return settings | ({LINES: self.params["my_cnf"]} if self.params["my_cnf"] else {})

    def save_record(self):
        """Record that the server now uses the wanted settings."""
        os.makedirs(RECORDS, mode=0o755, exist_ok=True)
        with open(self.record + ".new", "w", encoding="utf-8") as handle:
            json.dump({"invocation": self.state.get("InvocationID"), "settings": self.wanted_settings()}, handle)
        os.rename(self.record + ".new", self.record)

    def query(self, sql):
        """Run SQL. Return whether the server accepted it, and its output."""
        rc, out, err = self.module.run_command([*self.params["client"], "-BN"], data=sql)
        return rc == 0, out.strip()

    def set_variable(self, name, value):
        """Change a variable of the running server. Return whether the server accepted the change."""
        return name != LINES and self.query(statement(name, value))[0]

    def has_value(self, name, value):
        """Return whether the running server already has this value, for example since its last start."""
        if name == LINES or value is None:
            return False
        succeeded, current = self.query(f"SELECT @@GLOBAL.{name}")
        return succeeded and normalized(current) == normalized(value)

    def apply(self, changed):
        """Apply the settings that do not need a restart. Return the names of those that do."""
        rejected = [name for name, value in changed.items() if not self.set_variable(name, value)]
        return [name for name in rejected if not self.has_value(name, changed[name])]
