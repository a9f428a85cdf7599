"""Check the health of a service with the commands that the service's Ansible role declares."""

import json
import os
import time
from collections.abc import Mapping

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import ledger

COMMANDS = os.path.join(ledger.FOLDER, "health.json")  # the last health command of each service
SHORTEST_PAUSE, LONGEST_PAUSE = 0.05, 0.5  # seconds between two checks


class Health:
    """The health of a service.

    Attributes:
        command: A shell command that succeeds if the service is healthy.
        parts: A shell command that prints the state of each part of the service, such as a backend server.
        seconds: How long to wait for the service to become healthy.
    """

    def __init__(self, module: AnsibleModule, command: str, parts: str | None, seconds: float) -> None:
        self.module, self.command, self.parts, self.seconds = module, command, parts, seconds

    def wait(self, working: set[str], seconds: float | None = None) -> str:
        """Wait until the service is healthy. Return the problem after a timeout, or "" on success.

        `working` contains the parts that were up before the change.
        """
        deadline = time.monotonic() + (self.seconds if seconds is None else seconds)
        while True:
            start_time = time.monotonic()
            expired = start_time > deadline
            problem = self.problem() or check_groups(working, self.states() if working else {}, expired)
            if expired or not problem:
                return problem
            # Pause as long as the check took, so that a slow check leaves processor time for the service.
            time.sleep(min(max(SHORTEST_PAUSE, time.monotonic() - start_time), LONGEST_PAUSE))

    def problem(self) -> str:
        """Run the health command. Return its error output, or "" if it succeeds."""
        rc, out, err = self.module.run_command(self.command, use_unsafe_shell=True)
        return "" if rc == 0 else (err or out).strip() or f"the health command failed: {self.command}"

    def working(self) -> set[str]:
        """Return the parts that are up."""
        return {part for part, state in self.states().items() if state == "up"}

    def states(self) -> dict[str, str]:
        """Return the state of each part, such as a server of a load balancer: up, down or starting."""
        if not self.parts:
            return {}
        rc, out, err = self.module.run_command(self.parts, use_unsafe_shell=True)
        rows = (line.partition(" ") for line in out.splitlines())
        return {part: state for state, _, part in rows if part}


def check_groups(working: set[str], states: Mapping[str, str], expired: bool) -> str:
    """Return an error message if a group had a working part before the change and has none now, or else "".

    A part is a component of the service, such as a backend server, and is named GROUP/NAME. A group that has only
    new parts is ignored, because the run might set those parts up later. `expired` is true if the time limit has
    passed. Parts that are still starting then count as up, because their first health check has not run yet.
    """
    groups: dict[str, dict[str, str]] = {}
    for part, state in states.items():
        groups.setdefault(part.rpartition("/")[0], {})[part] = state
    accepted = {"up", "starting"} if expired else {"up"}
    for group, parts in sorted(groups.items()):
        if working.intersection(parts) and not accepted.intersection(parts.values()):
            return f"all {group} are down"
    return ""


def last_command(service: str) -> str | None:
    """Return the health command of the configuration that a service used last, or None if it is unknown."""
    return recorded_commands().get(service)


def record_command(service: str, command: str) -> None:
    """Record the health command of the configuration that a service uses now."""
    commands = recorded_commands()
    if commands.get(service) != command:
        ledger.write_json(COMMANDS, {**commands, service: command})


def recorded_commands() -> dict[str, str]:
    """Return the recorded health commands by service."""
    try:
        with open(COMMANDS, encoding="utf-8") as handle:
            return json.load(handle)
    except (FileNotFoundError, ValueError):
        return {}
