"""Tests of hardening: kernel settings, accounts, permissions and automatic updates."""

import json
import re
from typing import NamedTuple

import files
import pytest
import ssh_client

from cluster_cli.base.node_programs import with_imports
from cluster_cli.contract.turns import limits
from cluster_cli.nodes.collect import Program
from cluster_cli.render.cluster import cluster_of

DAY = 86400
SYSCTL_FILE = "/etc/sysctl.d/80-cluster-hardening.conf"
# Prints the keys in the sysctl files that are read after SYSCTL_FILE. Only these files and ufw's can override it.
LIST_OVERRIDES = f"""
import pathlib, re
for folder in ("/etc/sysctl.d", "/run/sysctl.d", "/usr/lib/sysctl.d"):
    for path in pathlib.Path(folder).glob("*"):
        if path.name > pathlib.Path("{SYSCTL_FILE}").name and path.is_file():
            print(*re.findall(r"^-?([a-z][^=]*[^ =]) *=", path.read_text(), re.MULTILINE), sep="\\n")
ufw = [pathlib.Path("/etc/ufw", name) for name in ("ufw.conf", "sysctl.conf")]
if all(path.exists() for path in ufw) and "\\nENABLED=yes" in ufw[0].read_text():
    print(*re.findall(r"^([a-z][^=]*[^ =]) *=", ufw[1].read_text().replace("/", "."), re.MULTILINE), sep="\\n")
"""
# Prints the settings of automatic updates, their next start in local time, and the limit of core dumps.
# While updates are running, the timer has no next start. The minute in which they started is then printed instead.
READ_SYSTEMD = """
import json, time
from cluster_node.base.systemd_bus import (
    BUS, OBJECT, call_methods, properties, property_call
)
wanted = "Unit.ActiveState", "Unit.UnitFileState", "Timer.RandomizedDelayUSec", "Timer.Persistent"
times = "Timer.NextElapseUSecRealtime", "Timer.LastTriggerUSec", "Unit.SubState"
timer, = properties(["UPDATES_UNIT.timer"], [*wanted, *times])
service, = properties(["UPDATES_UNIT.service"], ["Service.TimeoutStartUSec"])
next, last, state = (timer.pop(name.partition(".")[2]) for name in times)
next = (last // 60e6 * 60e6 if state == "running" else next) / 1e6
print(json.dumps({
    "timer": timer,
    "next": next,
    "start": time.strftime("%H:%M", time.localtime(next)) if next < 1e11 else "never",
    "limit": service["TimeoutStartUSec"] / 1e6,
    "core dumps": call_methods([property_call(OBJECT, f"{BUS}.Manager", "DefaultLimitCORE")])[0],
}))
"""
# Prints the expected and the current value of each setting, for each interface. The values are read in one Python
# process, which is faster than starting a process for each setting.
READ_SYSCTL = f"""
import glob, re
for key, expected in re.findall(r"^([^#=\\s]+) *= *(.*)", open("{SYSCTL_FILE}").read(), re.MULTILINE):
    for path in glob.glob("/proc/sys/" + key.replace(".", "/")):
        print(path, expected, open(path).read().strip())
"""
RESTART_OUTDATED = """
import runpy
runpy.run_path("/usr/local/lib/cluster/restart-outdated", run_name="__main__")
"""


class Updates(NamedTuple):
    """A command that prints the settings of automatic updates, and the patterns for its output."""

    command: str
    disabled: str
    selection: str  # the settings that select updates


UPDATES = {
    "debian": Updates(
        "apt-config dump --format '%f %v%n' Unattended-Upgrade::Origins-Pattern APT::Periodic::Unattended-Upgrade",
        "APT::Periodic::Unattended-Upgrade 0\n",
        "origin=.*",
    ),
    "rhel": Updates("cat /etc/dnf/automatic.conf", "apply_updates = no\n", "upgrade_type = .*"),
}
COLLECT = {
    "sysctl": Program(READ_SYSCTL),
    "set by others": Program(LIST_OVERRIDES),
    "systemd": lambda node: Program(
        with_imports(READ_SYSTEMD.replace("UPDATES_UNIT", node.platform.names.updates_unit))
    ),
    "empty passwords": "awk -F: '$2 == \"\" {print $1}' /etc/shadow",
    "accounts": files.content("/etc/passwd"),
    "open files": "find /etc /usr/local -xdev -type f -perm -0002",
    "closed": files.access("/etc/sudoers.d", "/etc/cron.daily"),
    "su": files.content("/etc/pam.d/su"),
    "passwords": lambda node: files.content(node.platform.names.password_stack),
    "modules": "command -v modprobe >/dev/null && modprobe --showconfig | awk '$1 == \"install\" {print $2}'",
    "updates": lambda node: UPDATES[node.platform.family].command,
    "outdated": Program(RESTART_OUTDATED, ("list",)),
    "apparmor": """read -r enabled </sys/module/apparmor/parameters/enabled; echo "$enabled"
        [ "$enabled" != Y ] || { systemd-detect-virt --container; aa-status --enforced; }""",
}


ASK = {"login": ssh_client.log_in_to_node}


def test_kernel_settings_are_in_effect(node, observed):
    overridden = {*observed["set by others"].stdout.split(), *node.vars["base_sysctl"]}
    rows = [line.split() for line in observed["sysctl"].stdout.splitlines()]
    wrong = [row for row in rows if row[1:2] != row[2:] and row[0][10:].replace("/", ".") not in overridden]
    assert rows
    assert wrong == []


def test_core_dumps_are_off(observed):
    assert systemd_settings(observed)["core dumps"] == 0, "systemd allows core dumps of services"


def test_no_account_has_an_empty_password_or_is_a_second_root(observed):
    assert observed["empty passwords"].stdout.split() == [], "lock these accounts: passwd --lock NAME"
    accounts = [line.split(":") for line in observed["accounts"].stdout.splitlines()]
    assert [fields[0] for fields in accounts if fields[2:] and re.fullmatch("0+", fields[2])] == ["root"]


def test_only_root_can_change_configuration(observed):
    assert observed["open files"].stdout.split() == []


def test_file_permissions_are_strict(observed):
    expected = {"/etc/sudoers.d": "750", "/etc/cron.daily": "700"}
    modes = {path: mode for mode, _, _, path in map(str.split, observed["closed"].stdout.splitlines())}
    assert modes.items() <= expected.items()


def test_only_administrators_can_use_su(node, observed):
    rule = f"(?m)^auth.*pam_wheel.so use_uid group={node.platform.names.admin_group}$"
    assert len(re.findall(rule, observed["su"].stdout)) == 1


def test_new_passwords_must_be_strong(node, observed):
    assert node.platform.names.password_module in observed["passwords"].stdout


def test_unused_kernel_modules_are_blocked(observed):
    if not observed["modules"].stdout:
        pytest.skip("this node has no modprobe; in a container, the host loads the modules")
    assert {"usb_storage", "dccp"} <= {name.replace("-", "_") for name in observed["modules"].stdout.split()}


def test_logins_show_the_banner_and_are_limited(node, asked):
    first_line = node.vars["hardening_banner"].splitlines()[0]
    assert first_line in asked["login"].errors
    umask, core, idle = asked["login"].output.split()
    required = 0o022 if node.vars["ssh_trust_user"] == "root" else 0o027  # the machine may have a stricter umask
    assert (int(umask, 8) & required, core) == (required, "0"), umask
    assert int(idle) > 0


def test_only_security_updates_are_automatic(node, observed):
    updates = UPDATES[node.platform.family]
    if not node.vars["hardening_updates"]["enabled"]:
        assert updates.disabled in observed["updates"].stdout
        return
    lines = re.findall(updates.selection, observed["updates"].stdout)
    assert lines
    assert {line for line in lines if "security" not in line.lower()} <= {*node.platform.names.updates_origins}


def test_updates_run_in_the_window_of_this_node(node, observed):
    if not node.vars["hardening_updates"]["enabled"]:
        pytest.skip("the topology disables automatic updates")
    settings = systemd_settings(observed)
    expected = {"ActiveState": "active", "UnitFileState": "enabled", "RandomizedDelayUSec": 0, "Persistent": 0}
    assert settings["timer"] == expected
    assert settings["start"] == node.vars["hardening_updates"]["start"]


def test_services_with_outdated_libraries_can_be_listed(node, observed):
    if not node.vars["hardening_updates"]["enabled"]:
        pytest.skip("the topology disables automatic updates")
    assert observed["outdated"].rc == 0, observed["outdated"].stderr


def test_redundant_nodes_update_at_different_times(pytestconfig, observed_on):
    topology = pytestconfig.cluster_workspace.topology
    if not topology.hardening.updates.enabled:
        pytest.skip("the topology disables automatic updates")
    for limit in limits(cluster_of(topology)):
        settings = {node: systemd_settings(observed_on(node)) for node in limit.nodes}
        for node in limit.nodes:
            others = [name for name in limit.nodes - {node} if windows_overlap(settings[node], settings[name])]
            assert len(others) < limit.max_concurrent, (
                f"{node} and {', '.join(others)} may update at the same time"
            )


def test_apparmor_enforces_profiles_if_available(observed):
    enabled, *rest = observed["apparmor"].stdout.split() or ["N"]
    if enabled != "Y" or "none" not in rest:
        pytest.skip("this node is a container, or its kernel runs without AppArmor")
    assert observed["apparmor"].rc == 0, "aa-status finds no profile that is enforced"


def systemd_settings(observed):
    """Return the settings of systemd."""
    return json.loads(observed["systemd"].stdout)


def windows_overlap(first, second):
    """Return whether the update windows of two nodes overlap, given their settings of systemd."""
    gap = (first["next"] - second["next"]) % DAY
    return gap < second["limit"] or (DAY - gap) % DAY < first["limit"]
