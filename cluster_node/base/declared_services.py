"""Reload and restart services in the way that their roles have declared.

The Ansible module `service_config` stores its options for each service in FOLDER. Its documentation explains them.
"""

import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.systemd_bus import properties
from cluster_node.base.waiting import wait_for

FOLDER = Path("/var/lib/cluster/services")


@dataclass(frozen=True)
class Service:
    """A running service. `options` are those of `service_config`, and `started` is a Unix time."""

    options: dict[str, Any]
    started: float

    @property
    def name(self) -> str:
        return str(self.options["service"])

    def objection(self) -> str:
        """Return why the service must not stop now, according to its own check; "" if it may."""
        return self.problem("may_restart")

    def apply(self, action: str) -> None:
        """Reload or restart the service, and wait until it is healthy. Raises RefusedError if that fails."""
        if rejection := self.problem("check"):
            raise RefusedError(f"its configuration is invalid: {rejection}")
        if action == "restart" and (problem := self.problem("before_restart")):
            print(f"{self.name}: no other node took over: {problem}")
        run("systemctl", action, self.name)
        wait_for(
            lambda: not self.problem("healthy"),
            self.options["timeout"],
            lambda: f"it is not healthy after the {action}: {self.problem('healthy')}",
            period=1,
        )

    def problem(self, option: str) -> str:
        """Run the shell command of an option, if it is set. Return its error, or "" on success."""
        if not (command := self.options.get(option)):
            return ""
        result = subprocess.run(
            ["sh", "-c", command], capture_output=True, text=True, errors="replace", check=False
        )
        return (result.stderr or result.stdout).strip() or f"`{command}` failed" if result.returncode else ""


def running_services() -> list[Service]:
    """Return the declared services that are running."""
    declared = [read_json(path) for path in sorted(FOLDER.glob("*.json"))]
    wanted = ("Unit.ActiveState", "Unit.InactiveExitTimestamp")
    states = properties([unit_name(options["service"]) for options in declared], wanted) if declared else []
    return [
        Service(options, state["InactiveExitTimestamp"] / 1e6)
        for options, state in zip(declared, states, strict=True)
        if state["ActiveState"] in ("active", "reloading")
    ]


def unit_name(service: str) -> str:
    """Return the name of a service with its suffix."""
    return f"{service.removesuffix('.service')}.service"
