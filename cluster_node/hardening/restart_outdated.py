#!/usr/bin/python3
"""Restart the services that still use programs or libraries which an update has replaced (role hardening).

    restart-outdated [list]    with `list`, only print their names

Until the restart, such a service keeps the vulnerabilities of the old version. Packages restart only their own
units. Some services cannot be restarted while the system runs: D-Bus, logins, systemd, networks and containers.
The program lists these as needing a reboot. The exit code is 1 if a restart failed.
"""

import os
import re
import subprocess
import sys

REPLACED = re.compile(r" /(?:usr/)?(?:lib\S*\.so\S*|s?bin/\S+) \(deleted\)$", re.MULTILINE)
UNIT = re.compile(r"/([^/]+\.service)$")
NEVER_RESTARTED = re.compile(
    r"dbus|systemd-logind|user@|getty@|apt-daily"
    # Networks: restarting these services takes interfaces and tunnels down.
    r"|ifup@|networking\.|systemd-networkd\.|NetworkManager|ModemManager|wpa_supplicant|dhcpcd|dhclient|connman|pppd"
    r"|wg-quick@|openvpn|strongswan|ipsec|tinc|tailscaled|openvswitch|ovs-|ovsdb-|bird|frr"
    # Containers and virtual machines: restarting these services can stop the guests.
    r"|docker|containerd|podman|crio|k3s|rke2|lxc|lxd|incus|libvirt|virt|xendomains|systemd-nspawn@"
)


def main() -> int:
    """Restart or list the services."""
    units = outdated()
    if sys.argv[1:] == ["list"]:
        print("".join(f"{unit}\n" for unit in units), end="")
        return 0
    return int([restart(unit) for unit in units].count(False) > 0)


def restart(unit: str) -> bool:
    """Restart a service if possible, and print the result. Return False if the restart failed."""
    if not unit.endswith(".service") or NEVER_RESTARTED.match(unit):
        print(f"{unit}: uses replaced files until the next reboot")
        return True
    done = subprocess.run(["systemctl", "try-restart", unit], capture_output=True, text=True, check=False)
    print(f"{unit}: restarted" if done.returncode == 0 else f"{unit}: {done.stderr.strip()}")
    return done.returncode == 0


def outdated() -> list[str]:
    """Return the units with a process that uses a replaced program or library."""
    processes = [name for name in os.listdir("/proc") if name.isdigit()]
    return sorted({unit_of(name) for name in processes if REPLACED.search(read(f"/proc/{name}/maps"))})


def unit_of(process: str) -> str:
    """Return the service of a process, or a description of processes that belong to none."""
    groups = [line.rpartition(":")[2] for line in read(f"/proc/{process}/cgroup").splitlines()]
    units = [match[1] for group in groups if "user.slice" not in group and (match := UNIT.search(group))]
    return units[0] if units else "systemd and logins"


def read(path: str) -> str:
    """Return the text of a file; empty if the process has ended."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""
