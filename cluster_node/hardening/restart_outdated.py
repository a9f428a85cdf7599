#!/usr/bin/python3
"""Restart the services that still use a program or library that an update has replaced.

    restart-outdated [list]    with `list`, only print their names

Role hardening installs this program. A package update restarts only the package's own units. Other services that
use the replaced files keep the vulnerabilities of the old version until they are restarted. Some services cannot
be restarted while the system runs: D-Bus, logins, systemd, networking and containers. For these services, the
program only reports that a reboot is needed. The exit code is 1 if a restart failed.
"""

import os
import re
import subprocess
import sys
import time
from contextlib import suppress
from glob import glob
from graphlib import CycleError, TopologicalSorter

# Matches a line of /proc/PID/maps with executable code of a package, such as a library or a program in /usr/lib.
REPLACED_FILE = re.compile(r"^\S+ ..x. .* /(?:usr/(?!local/)|lib|s?bin/)\S+ \(deleted\)$", re.MULTILINE)
# Java does not map its code into memory, but keeps the files open.
REPLACED_ARCHIVE = re.compile(r"/usr/(?:share|lib)/.+\.jar \(deleted\)")
NEEDS_REBOOT = "uses replaced files until the next reboot"
REFUSED = "may be requested by dependency only"  # systemd's error for a unit with RefuseManualStop, such as auditd
LOGINS = "logins"  # stands for the processes outside system services
UNIT = re.compile(r"/([^/]+\.(?:service|mount))$")  # the client of a FUSE mount runs in the mount's unit
NEVER_RESTARTED = re.compile(
    r"dbus|systemd-logind|user@|getty@|apt-daily|dnf-|firewalld"
    # Networks: restarting these services takes interfaces and tunnels down.
    r"|ifup@|networking\.|systemd-networkd\.|NetworkManager|ModemManager|wpa_supplicant|dhcpcd|dhclient"
    r"|connman|pppd"
    r"|wg-quick@|openvpn|strongswan|ipsec|tinc|tailscaled|openvswitch|ovs-|ovsdb-|bird|frr"
    # Containers and virtual machines: restarting these services can stop the guests.
    r"|docker|containerd|podman|crio|k3s|rke2|lxc|lxd|incus|libvirt|virt|xendomains|systemd-nspawn@"
)


def main() -> int:
    """Restart or list the services."""
    units = outdated_units()
    if sys.argv[1:] == ["list"]:
        print("".join(f"{unit}\n" for unit in units), end="")
        return 0
    return int([restart(unit) for unit in in_boot_order(units)].count(False) > 0)


def in_boot_order(units: list[str]) -> list[str]:
    """Sort units so that each follows those that it needs. An NFS server looks for its shares only once."""
    services = [unit for unit in units if unit.endswith(".service")]
    earlier = {
        unit: run("systemctl", "show", "--value", "--property=After", unit).stdout.split() for unit in services
    }
    graph = {unit: [other for other in earlier.get(unit, ()) if other in units] for unit in units}
    try:
        return list(TopologicalSorter(graph).static_order())
    except CycleError:  # systemd tolerates a cycle
        return units


def restart(unit: str) -> bool:
    """Restart a service if possible, and print the result. Return False if the restart failed."""
    if not unit.endswith(".service") or NEVER_RESTARTED.match(unit):
        print(f"{unit}: {'use replaced files until they end' if unit == LOGINS else NEEDS_REBOOT}")
        return True
    began = int(time.time())
    result = run("systemctl", "try-restart", unit)
    if REFUSED in result.stderr:
        print(f"{unit}: {NEEDS_REBOOT}")
        return True
    print(f"{unit}: restarted" if result.returncode == 0 else f"{unit}: {result.stderr.strip()}")
    if result.returncode:  # systemctl does not say which dependency has failed, or why
        messages = run("journalctl", "_PID=1", "--priority=warning", f"--since=@{began}", "--output=cat")
        print(messages.stdout, end="")
    return result.returncode == 0


def run(*command: str) -> "subprocess.CompletedProcess[str]":
    """Run a command, and capture its output."""
    return subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)


def outdated_units() -> list[str]:
    """Return the units with a process that uses a replaced program or library."""
    pids = [pid for pid in os.listdir("/proc") if pid.isdigit()]
    return sorted({process_unit(pid) for pid in pids if uses_replaced_code(pid)})


def uses_replaced_code(pid: str) -> bool:
    """Return whether a process uses a program, a library or a Java archive that was replaced."""
    if REPLACED_FILE.search(maps := read_text(f"/proc/{pid}/maps")):
        return True
    return "/libjvm.so" in maps and any(map(REPLACED_ARCHIVE.fullmatch, open_files(pid)))


def open_files(pid: str) -> list[str]:
    """Return the paths of the files that a process has open."""
    paths = []
    for link in glob(f"/proc/{pid}/fd/*"):
        with suppress(OSError):  # the file has just been closed
            paths.append(os.readlink(link))
    return paths


def process_unit(pid: str) -> str:
    """Return the service unit of a process. If the process belongs to no service, return a generic label."""
    cgroups = [line.rpartition(":")[2] for line in read_text(f"/proc/{pid}/cgroup").splitlines()]
    units = [match[1] for cgroup in cgroups if "user.slice" not in cgroup and (match := UNIT.search(cgroup))]
    return units[0] if units else "systemd" if pid == "1" else LOGINS


def read_text(path: str) -> str:
    """Return the text of a file below /proc, or "" if the process has exited."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""
