"""Tests of fencing: each member can reach the devices that fence the others. Nothing is switched."""

import shlex

import pytest
import units

from cluster_cli.nodes.collect import Program

# Prints a line for each password that others can read, or that the CIB has.
LEAKS = """
import subprocess
from pathlib import Path
passwords = Path("/etc/cluster/fencing/passwords").glob("*")
others = Path("/var/lib/pacemaker/lrm/secrets").glob("fence-*/*")
files = [*passwords, *(file for file in others if file.suffix != ".sign")]
cib = subprocess.run(["cibadmin", "--query"], capture_output=True).stdout
for file in files:
    value = file.read_bytes().strip()
    if file.stat().st_mode & 0o077:
        print(f"others can read {file}")
    if b'value="%s"' % value in cib and len(value) >= 12:  # a short one may be the user's name, too
        print(f"the CIB has the content of {file}")
"""
SBD_FILES = "ls -l /proc/$(systemctl show --value --property=MainPID sbd)/fd"


def other_members(node):
    """Return the other members that have a device. Pacemaker lists a watchdog only on the watchdog's own node."""
    fenced = {name for device in node.vars["fencing_devices"] for name in device["plugs"]}
    return [name for name in node.vars["fencing_members"] if name != node.name and name in fenced]


def known_devices(node):
    """Return the command that prints each other member for which Pacemaker knows a device here."""
    names = shlex.join(other_members(node))
    return f"for n in {names}; do stonith_admin --list $n 2>&1 | grep -q '^[1-9].* found' && echo $n; done; true"


COLLECT = {
    "answers": "python3 -IB /usr/local/lib/cluster/fencing",
    "known": known_devices,
    "leaks": Program(LEAKS, ()),
    "registered": lambda node: "stonith_admin --list-registered" if node.vars["fencing_sbd"] else "true",
    "sbd": units.state("sbd"),
    "watchdog": lambda node: SBD_FILES if node.vars["fencing_sbd"] else "true",
}


def test_each_device_reports_the_power_of_the_other_members(observed):
    assert observed["answers"].rc == 0, observed["answers"].stderr


def test_pacemaker_has_a_device_for_each_other_member(node, observed):
    assert observed["known"].stdout.split() == other_members(node)


def test_only_root_can_read_the_passwords(observed):
    assert (observed["leaks"].rc, observed["leaks"].stdout) == (0, ""), observed["leaks"].stderr


def test_sbd_runs_and_holds_the_watchdog(node, observed):
    if not node.vars["fencing_sbd"]:
        pytest.skip("the cluster has no sbd")
    assert observed["sbd"].stdout.split() == ["active", "enabled"]
    assert "/dev/watchdog" in observed["watchdog"].stdout
    assert node.vars["fencing_sbd"]["disks"] or "watchdog" in observed["registered"].stdout.split()
