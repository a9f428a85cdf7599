"""Renew the certificates that are due, and reload or restart the services that use them.

    renew SETTINGS turn   in the node's turn; a timer runs this
    renew SETTINGS boot   only install the successors that are due, before any service starts

A renewal waits for a later turn while a command of `cluster` works on the node. One that restarts a service also
waits while a peer is down. Neither holds it back once the certificate is about to expire. The exit code is 1 if
something failed, and the next turn tries again.
"""

import sys
import time
from collections.abc import Callable, Collection, Iterator, Mapping
from datetime import datetime
from functools import partial
from typing import Any

from cluster_node.base.declared_services import running_services
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.turns import is_own_night, peers_objection, restarting_alone
from cluster_node.certificates import acme, files, users

RUN_LOCK = "/run/cluster-run.json"  # see cluster_node/sent/lock.py
DUE, URGENT = 1 / 3, 1 / 8  # the part of a certificate's lifetime that is left
DAY = 86400
MAX_WAIT = 900  # seconds for which a restart waits for those of the peers
Step = Callable[[], None]
Settings = dict[str, Any]


def main() -> int:
    """Run the command."""
    settings = read_json(sys.argv[1])
    if sys.argv[2] == "boot":
        steps = {name: partial(install_successor, name) for name in settings["successors"]}
        return report(list(failures(steps)))
    if settings["round_seconds"] >= DAY and not is_own_night(settings["turn"], datetime.now()):
        return 0
    # Orders come last, because they can take minutes.
    return report([*renew_all(settings, settings["successors"]), *renew_all(settings, settings["ordered"])])


def renew_all(settings: Settings, names: Collection[str]) -> list[str]:
    """Renew those of the certificates that are due, and update their services. Return the failures."""
    renewed: list[str] = []
    failed = list(failures({name: partial(renew, settings, name, renewed) for name in names}))
    # Without a running command, also make up for a reload that failed, or that a command has left undone.
    to_read = renewed if is_command_running() else names
    return [*failed, *update_services(settings, to_read)]


def update_services(settings: Settings, names: Collection[str]) -> list[str]:
    """Make the services read those of the certificates that they have not read. Return the failures."""
    harmless: dict[str, Step] = {}
    interrupting: dict[str, Step] = {}
    for service in running_services():
        unread = users.unread(service, names)
        if action := users.action_for(service, unread):
            steps = interrupting if users.interrupts(service, unread) else harmless
            steps[service.name] = partial(users.update, service, action)
    failed = list(failures(harmless))
    if interrupting:
        with restarting_alone(settings["turn"], min(settings["round_seconds"] / 2, MAX_WAIT)):
            failed += failures(interrupting)
    return failed


def renew(settings: Settings, name: str, renewed: list[str]) -> None:
    """Replace a certificate if it is due and need not wait. If so, add its name to `renewed`."""
    successor = files.due_successor(name, time.time()) if name in settings["successors"] else None
    if not successor and name not in settings["ordered"]:
        return
    left, lifetime = files.time_left(name, time.time())
    if not successor and left > DUE * lifetime:
        return
    if left > max(URGENT * lifetime, 2 * settings["round_seconds"]) and (reason := objection(settings, name)):
        print(f"{name}: postponed: {reason}")
        return
    files.install(name, successor or acme.order(name, settings["ordered"][name], settings["acme"]))
    print(f"{name}: renewed", flush=True)
    renewed.append(name)


def install_successor(name: str) -> None:
    """Install a certificate's successor if it is due."""
    if successor := files.due_successor(name, time.time()):
        files.install(name, successor)
        print(f"{name}: renewed")


def objection(settings: Settings, name: str) -> str:
    """Return why the renewal of a certificate should wait, or ""."""
    if is_command_running():
        return "a command of `cluster` is working on this node"
    restarted = [service for service in running_services() if users.interrupts(service, [name])]
    own = (f"{service.name}: {reason}" for service in restarted if (reason := service.objection()))
    return (peers_objection(settings["turn"]) or next(own, "")) if restarted else ""


def is_command_running() -> bool:
    """Return whether a command of `cluster` holds this node's lock."""
    try:
        return bool(read_json(RUN_LOCK)["until"] > time.clock_gettime(time.CLOCK_BOOTTIME))
    except (OSError, ValueError, KeyError):
        return False


def failures(steps: Mapping[str, Step]) -> Iterator[str]:
    """Run all steps, and yield a message for each that fails."""
    for name, step in steps.items():
        try:
            step()
        except (RefusedError, OSError) as error:
            yield f"{name}: {' '.join(str(error).split())}"


def report(failed: list[str]) -> int:
    """Print the failures, and return the exit code. `cluster status` and an alert report a failed unit."""
    for message in failed:
        print(message, file=sys.stderr)
    return int(bool(failed))
