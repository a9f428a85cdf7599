"""Run systemctl, and read the state and the log of units."""

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import log_excerpt, systemd_bus

# This systemd property gives the time at which a unit last began to start. The service read its configuration
# after that time. ActiveEnterTimestamp is not used, because it marks the end of startup, which crash recovery can
# delay by minutes.
START_PROPERTY = "InactiveExitTimestamp"
UNIT_TYPES = (".service", ".socket", ".timer", ".path", ".target", ".mount", ".automount", ".swap", ".slice")
# Makes systemctl ignore the SysV links in /etc/rc?.d. Updating those links would cost two more daemon-reloads.
WITHOUT_SYSV = {"SYSTEMCTL_SKIP_SYSV": "1"}


def systemctl(module: AnsibleModule, *args: str) -> tuple[bool, str]:
    """Run systemctl. Return whether it succeeded, and its output or errors."""
    rc, out, err = module.run_command(["systemctl", *args])
    return rc == 0, (out or err).strip()


def unit_log(module: AnsibleModule, name: str) -> str:
    """Return the errors and the last lines of a unit's log."""
    out = module.run_command(["journalctl", "-u", name, *log_excerpt.JOURNAL_OPTIONS], errors="replace")[1]
    return log_excerpt.excerpt(out)


def full_name(name: str) -> str:
    """Return the name of a unit with its type. The default type is a service."""
    return name if name.endswith(UNIT_TYPES) else f"{name}.service"


def unit_state(module: AnsibleModule, name: str, *properties: str) -> dict[str, Any]:
    """Return properties of a unit by name. Fail if systemd does not respond.

    A property that not all units have needs its interface as a prefix, as in `Service.NRestarts`.
    """
    wanted = [key if "." in key else f"Unit.{key}" for key in properties]
    try:
        return systemd_bus.properties([full_name(name)], wanted)[0]
    except OSError as error:
        return module.fail_json(msg=f"systemd did not report the state of {name}: {error}")


def start_time(state: Mapping[str, Any]) -> float:
    """Return when a unit began to start, in seconds since the epoch; 0 if it never did.

    `state` is the result of `unit_state` for START_PROPERTY.
    """
    return (state[START_PROPERTY] or 0) / 1e6
