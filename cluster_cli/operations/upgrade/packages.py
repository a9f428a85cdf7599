"""List and install package updates on the nodes."""

import json
import math
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.node_programs import program_script
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_node.upgrade.packages import RUNNING_MARKER

LIST_SECONDS = 180
INSTALL_SECONDS = 3600
RESTART_SECONDS = 600
RECONNECT_SECONDS = 300
RETRY_SECONDS = 2.0


@dataclass(frozen=True)
class Update:
    """A package update.

    Attributes:
        held: Whether an administrator has blocked the update with `apt-mark hold`.
        returnable: Whether the mirrors still have the old version, so that the update can be rolled back.
    """

    name: str
    old: str
    new: str
    security: bool = False
    held: bool = False
    returnable: bool = True


@dataclass(frozen=True)
class NodeUpdates:
    """A node's Debian release and pending updates.

    Attributes:
        release: The name of the node's Debian release.
        updates: The updates that the node could install.
        upgrading: The name of the new release if a release upgrade is unfinished, so that the node has packages
            from both releases. Otherwise it is empty.
    """

    release: str
    updates: Sequence[Update]
    upgrading: str = ""


def query_updates(hosts: Sequence[Host]) -> dict[str, NodeUpdates]:
    """Return the release and the updates of each node. Raises ClusterError if a node cannot list them."""
    replies = ssh.on_all(hosts, lambda host: send_request(host, {"step": "list"}, LIST_SECONDS))
    return {
        node: NodeUpdates(reply["release"], [Update(**row) for row in reply["updates"]], reply["upgrading"])
        for node, reply in replies.items()
    }


def wait_for_installation(host: Host) -> None:
    """Wait until a running installation on a node has finished.

    `query_updates` would also wait for the installation, but its timeout can be too short for that. So this wait
    is a separate request.
    """
    with suppress(ClusterError):  # the next request reports the error
        request_with_retries(host, {"step": "wait"})


def select_updates(updates: Sequence[Update], names: Sequence[str], *, everything: bool) -> list[Update]:
    """Return the updates to install.

    If `names` is not empty, only the updates of these packages are selected. Otherwise the security updates are
    selected, or all updates if `everything` is set.
    """
    if names:
        return [update for update in updates if update.name in names]
    return [update for update in updates if everything or update.security]


def install(host: Host, versions: Mapping[str, str]) -> bool:
    """Install these versions on a node. Return whether the node needs a reboot."""
    return change_packages(host, {"step": "install", "versions": versions})


def upgrade_release(host: Host, old: str, new: str) -> bool:
    """Upgrade a machine to another Debian release. Return whether the machine needs a reboot."""
    return change_packages(host, {"step": "release", "old": old, "new": new})


def change_packages(host: Host, step: Mapping[str, Any]) -> bool:
    """Change packages, and restart services that still use replaced files. Return whether a reboot is needed."""
    reply = request_with_retries(host, step)
    program = program_script("hardening.restart_outdated")
    result = ssh.run(host, "python3 -IB -", stdin=program, timeout=RESTART_SECONDS)
    if result.rc:
        reason, hint = (result.out + result.err).strip(), f"see: cluster logs -n {host.name}"
        raise ClusterError(f"{host.name}: a service did not restart", why=reason, hint=hint)
    return bool(reply["reboot"])


def request_with_retries(host: Host, step: Mapping[str, Any]) -> Mapping[str, Any]:
    """Send a request, and repeat it if the connection is lost. Raises ClusterError if it fails.

    Repeating is safe. The installation continues on the node after the connection is lost. The repeated request
    waits for that installation to finish, and then finds nothing to install.
    """
    deadline = math.inf
    while True:
        try:
            return send_request(host, step, INSTALL_SECONDS)
        except ClusterError as error:
            deadline = min(deadline, time.monotonic() + RECONNECT_SECONDS)
            if error.code != Exit.UNREACHABLE or time.monotonic() >= deadline:
                raise
        time.sleep(RETRY_SECONDS)


def send_request(host: Host, step: Mapping[str, Any], seconds: float) -> Mapping[str, Any]:
    """Send a request to cluster_node/upgrade/packages.py. Return its reply, or raise ClusterError."""
    # The wait for a running installation is written in shell, not in Python. The installation may be updating
    # Python, which may not work during that time.
    command = f"while [ -e {RUNNING_MARKER} ]; do sleep 1; done; python3 -IB - {ssh.shell_quote(json.dumps(step))}"
    result = ssh.run(host, command, stdin=program_script("upgrade.packages"), timeout=seconds)
    if result.rc == 0:
        reply: Mapping[str, Any] = json.loads(result.out)
        return reply
    message = f"{host.name}: {'cannot list the updates' if step['step'] == 'list' else 'the installation failed'}"
    reason = result.err.strip().replace("\n", "\n         ") or f"exit code {result.rc}"
    hint = (
        f"wait if an installation is still running; its output is in /var/log/cluster-upgrade.log on {host.name}"
    )
    raise ClusterError(message, why=reason, hint=hint, code=result.exit_code)
