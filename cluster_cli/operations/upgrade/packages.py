"""The updates of packages that the nodes can install."""

import json
import math
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.node_programs import text_of
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_node.upgrade.packages import RUNNING

LIST_SECONDS = 180
INSTALL_SECONDS = 3600
RESTART_SECONDS = 600
RECONNECT_SECONDS = 300
PERIOD = 2.0


@dataclass(frozen=True)
class Update:
    """An update of a package.

    Attributes:
        held: Whether an administrator keeps the old version with `apt-mark hold`.
        returnable: Whether the mirrors still have the old version, so that the update can be rolled back.
    """

    name: str
    old: str
    new: str
    security: bool = False
    held: bool = False
    returnable: bool = True


@dataclass(frozen=True)
class System:
    """The software of a node.

    Attributes:
        release: The name of the node's Debian release.
        updates: The updates that the node could install.
        upgrading: The name of the new release during an unfinished release upgrade, when the node has packages of
            both releases. Otherwise it is empty.
    """

    release: str
    updates: Sequence[Update]
    upgrading: str = ""


def available(hosts: Sequence[Host]) -> dict[str, System]:
    """Return the release and the updates of each node. Raises ClusterError if a node cannot list them."""
    answers = ssh.on_all(hosts, lambda host: request(host, {"step": "list"}, LIST_SECONDS))
    return {
        node: System(answer["release"], [Update(**row) for row in answer["updates"]], answer["upgrading"])
        for node, answer in answers.items()
    }


def wait_for_installation(host: Host) -> None:
    """Wait until an installation on a node has ended. That can take longer than the timeout of `available`."""
    with suppress(ClusterError):  # the next request reports the error
        persistent_request(host, {"step": "wait"})


def selected(updates: Sequence[Update], names: Sequence[str], *, everything: bool) -> list[Update]:
    """Return the updates to install.

    These are the updates of the packages in `names`. Without names, they are all updates if `everything` is set,
    and otherwise only the security updates.
    """
    if names:
        return [update for update in updates if update.name in names]
    return [update for update in updates if everything or update.security]


def install(host: Host, versions: Mapping[str, str]) -> bool:
    """Install these versions on a node. Return whether it needs a reboot."""
    return carry_out(host, {"step": "install", "versions": versions})


def upgrade_release(host: Host, old: str, new: str) -> bool:
    """Upgrade a machine to another Debian release. Return whether it needs a reboot."""
    return carry_out(host, {"step": "release", "old": old, "new": new})


def carry_out(host: Host, step: Mapping[str, Any]) -> bool:
    """Change packages, and restart services that still use replaced files. Return whether a reboot is needed."""
    answer = persistent_request(host, step)
    program = text_of("hardening.restart_outdated")
    done = ssh.run(host, "python3 -IB -", stdin=program, timeout=RESTART_SECONDS)
    if done.rc:
        why, hint = (done.out + done.err).strip(), f"see: cluster logs -n {host.name}"
        raise ClusterError(f"{host.name}: a service did not restart", why=why, hint=hint)
    return bool(answer["reboot"])


def persistent_request(host: Host, step: Mapping[str, Any]) -> Mapping[str, Any]:
    """Send a request, and repeat it if the connection is lost. Raises ClusterError if it fails.

    The installation continues on the node. The repeated request waits for it, then finds nothing to install.
    """
    deadline = math.inf
    while True:
        try:
            return request(host, step, INSTALL_SECONDS)
        except ClusterError as error:
            deadline = min(deadline, time.monotonic() + RECONNECT_SECONDS)
            if error.code != Exit.UNREACHABLE or time.monotonic() >= deadline:
                raise
        time.sleep(PERIOD)


def request(host: Host, step: Mapping[str, Any], seconds: float) -> Mapping[str, Any]:
    """Send a request to the program on a node, and return its answer. Raises ClusterError if it fails."""
    # The shell waits for a running installation, because Python may not start while its packages are replaced.
    command = f"while [ -e {RUNNING} ]; do sleep 1; done; python3 -IB - {ssh.quoted(json.dumps(step))}"
    answer = ssh.run(host, command, stdin=text_of("upgrade.packages"), timeout=seconds)
    if answer.rc == 0:
        found: Mapping[str, Any] = json.loads(answer.out)
        return found
    what = f"{host.name}: {'the updates are unknown' if step['step'] == 'list' else 'the installation failed'}"
    why = answer.err.strip().replace("\n", "\n         ") or f"exit code {answer.rc}"
    hint = (
        f"wait if an installation is still running; its output is in /var/log/cluster-upgrade.log on {host.name}"
    )
    raise ClusterError(what, why=why, hint=hint, code=answer.exit_code)
