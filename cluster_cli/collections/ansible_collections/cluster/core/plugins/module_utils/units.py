"""Restore the systemd units of a node when the cluster is removed from it.

Units that `cluster` installed are stopped. Units that ran before the cluster was installed are enabled and
started again.
"""

import os
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import initial_state
from ansible_collections.cluster.core.plugins.module_utils.systemctl import full_name, systemctl, unit_log

FOLDER = "/etc/systemd/system"
UPGRADE_UNITS = ("apt-daily-upgrade.service", "dnf-automatic.service")  # these jobs must not be interrupted
UNIT_FILE = rf"{FOLDER}/[^/]+\.(service|socket|timer|path|target)"
# A unit file, or a drop-in file of a unit that another package may have installed.
UNIT_OR_DROP_IN = rf"{FOLDER}/([^/]+\.(?:service|socket|timer|path))(?:\.d/.*)?$"
# Services of the operating system. When this node is removed from a cluster that keeps running, only these
# services are started again. Any other service could disturb the remaining nodes.
SYSTEM_SERVICES = r"(systemd-.+|apt-daily.*|dnf-.+|auditd|chronyd?|crond?|nftables|ntp|ntpsec|rsyslog|sshd?)\.\w+"
# kubelet would start the pods again, and cluster-pods needs containerd to stop them.
STOP_FIRST = ("kubelet.service", "cluster-pods.service")
# cluster-san detaches the disks that other services use, and needs the two daemons for that.
STOP_LAST = ("cluster-san.service", "iscsid.service", "multipathd.service")
VERBS = {"enabled": "enable", "disabled": "disable", "masked": "mask"}


class Units:
    """The units that `cluster` changed. The module `undo` calls the methods in the right order.

    Args:
        module: The Ansible module.
        changes: The ledger, which records what `cluster` changed on this node.
        initial: The state of the node before these changes; None if an older `cluster` did not record it.
        stopped: The units that were stopped to free their ports.
        restart_previous: Whether to start all services that were running before the cluster was installed. If
            false, only the services of the operating system are started.
    """

    def __init__(
        self,
        module: AnsibleModule,
        changes: Mapping[str, Any],
        initial: Mapping[str, Any] | None,
        stopped: Iterable[str],
        restart_previous: bool = True,
    ) -> None:
        self.module, self.initial, self.restart_previous = module, initial, restart_previous
        self.started = [full_name(name) for name in changes["services"]]
        self.installed = [path.rpartition("/")[2] for path in changes["created"] if re.fullmatch(UNIT_FILE, path)]
        matches = (re.match(UNIT_OR_DROP_IN, path) for path in [*changes["created"], *changes["replaced"]])
        configured = {match.group(1) for match in matches if match}
        self.changed = sorted({*self.started, *configured, *stopped} - {*self.installed, *UPGRADE_UNITS})

    def stop_and_clean(self) -> None:
        """Stop the units that `cluster` started or installed. Disable the installed ones.

        The state directories of the installed units below /var/lib are deleted.
        """
        names = [*self.started, *self.installed]
        names = [
            *(name for name in names if name not in STOP_LAST),
            *(name for name in STOP_LAST if name in names),
        ]
        first = [name for name in STOP_FIRST if name in names]
        for name in [*first, *(name for name in names if name not in first)]:
            if self.exists(name):
                systemctl(self.module, "stop", name)
        for name in self.installed:
            systemctl(self.module, "clean", "--what=state", name)
        if self.installed:
            systemctl(self.module, "disable", *self.installed)

    def exists(self, name: str) -> bool:
        """Return whether systemd knows the unit."""
        return systemctl(self.module, "show", "-p", "LoadState", "--value", name)[1] in ("loaded", "masked")

    def ran_before(self, name: str) -> bool:
        """Return whether the unit ran before the cluster was installed.

        If the initial state was not recorded, assume that every unit ran before, except those that `cluster`
        started.
        """
        return name in self.initial["active"] if self.initial else name not in self.started

    def unmask(self, names: Sequence[str]) -> None:
        """Unmask these units, unless they were masked before the cluster was installed."""
        masked = [name for name in names if os.path.realpath(f"{FOLDER}/{name}") == "/dev/null"]
        masked_by_cluster = [
            name for name in masked if not self.initial or self.initial["enabled"].get(name) != "masked"
        ]
        if masked_by_cluster:
            systemctl(self.module, "unmask", *masked_by_cluster)

    def restore(self, names: Sequence[str]) -> tuple[list[str], list[str]]:
        """Restore the state that units had before the cluster was installed.

        Return the units that were started again, and a message for each unit that does not start.
        """
        running, failed = [], []
        existing = [name for name in names if self.exists(name)]
        restored = [name for name in existing if self.restart_previous or re.fullmatch(SYSTEM_SERVICES, name)]
        for name in restored:
            self.restore_enablement(name)
        if existing:
            # Stop all units before starting any, because one unit might occupy a port that another needs.
            systemctl(self.module, "stop", *existing)
        for name in existing:
            if name not in restored:
                failed += self.disable(name)
        for name in filter(self.ran_before, restored):
            started, output = systemctl(self.module, "start", name)
            if started:
                running.append(name)
            else:
                reason = unit_log(self.module, name) or output
                failed.append(f"{name} ran before the installation, but does not start: {reason}")
        return running, failed

    def disable(self, name: str) -> list[str]:
        """Prevent a unit from starting at the next boot. Return a message if it ran before the installation."""
        systemctl(self.module, "disable", name)
        message = f"{name} ran before the installation, and stays stopped: it could disturb the other nodes"
        return [message] if self.ran_before(name) else []

    def restore_enablement(self, name: str) -> None:
        """Enable, disable or mask a unit as it was before."""
        before = self.initial["enabled"].get(name) if self.initial else None
        if before in VERBS and systemctl(self.module, "is-enabled", name)[1] != before:
            systemctl(self.module, VERBS[before], name)

    def remove_broken_links(self) -> None:
        """Remove the links that now point to removed units."""
        for path in filter(self.broke_after_install, initial_state.broken_links()):
            os.unlink(path)

    def broke_after_install(self, path: str) -> bool:
        """Return whether a link became broken only after the cluster was installed."""
        if self.initial:
            return path not in self.initial["dangling"]
        return os.path.basename(path) in {*self.started, *self.installed}
