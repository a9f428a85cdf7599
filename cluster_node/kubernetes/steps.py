"""Carry out one step for the action plugin `kubernetes`. Usage: steps STEP REQUEST.

REQUEST is JSON: the node's settings, `dry` for a step that must change nothing, and what the step needs besides.
"""

import fcntl
import json
from collections.abc import Callable
from functools import partial
from typing import Any

from cluster_node.base.steps import run_step
from cluster_node.kubernetes import certificates, changes, joining, network, nodes, objects, software
from cluster_node.kubernetes.tools import LOCK, STATE, Settings, installed_version


def start(request: Settings) -> list[str]:
    """Bring a node that has joined into a state in which it can run."""
    actions = joining.revive(request)
    if actions and request["dry"]:
        return actions
    return [*actions, *certificates.renew_expired(request), *certificates.renew_kubelet({**request, "renew": []})]


def maintain(request: Settings) -> list[str]:
    """Make the changes that restart servers."""
    upgrades = request["upgrade"] and installed_version() != request["version"]
    return [
        *(changes.upgrade(request) if upgrades else ()),
        *changes.configure(request),
        *certificates.renew_servers(request),
        *certificates.renew_kubelet(request),
        *joining.register(request),
    ]


STEPS: dict[str, Callable[[Settings], Any]] = {
    "look": joining.look,
    "install": software.install,
    "prepare": software.prepare,
    "import": software.import_archive,
    "release": software.release_archives,
    "network": network.apply,
    "start": start,
    "create": joining.create,
    "prune": joining.prune,
    "upload": objects.upload,
    "join": joining.join,
    "maintain": maintain,
    "nodes": nodes.update,
    "addons": objects.addons,
    "apply": objects.apply,
    "remove ingress": objects.remove_ingress,
    "chart": objects.chart,
    "waiting for": objects.waiting_for,
    "to drain": nodes.to_drain,
    "drain": nodes.drain,
    "forget": nodes.forget,
}


def execute(step: Callable[[Settings], Any], request: str) -> Any:
    """Return the answer of a step. A list stands for the actions that it has taken."""
    settings = json.loads(request)
    if not settings["dry"] and step is not joining.look:
        STATE.mkdir(0o700, exist_ok=True)
    with LOCK.open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        answer = step(settings)
    return {"actions": answer} if isinstance(answer, list) else answer


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {name: partial(execute, step) for name, step in STEPS.items()})
