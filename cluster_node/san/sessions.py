"""Log in to the target, and out again, with open-iscsi. Sessions that `cluster` did not open are left alone."""

import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from glob import escape, glob
from pathlib import Path
from typing import Any

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import write_atomically
from cluster_node.base.waiting import wait_for
from cluster_node.san.existing import ALIAS_PREFIX, DEVICE_PREFIX
from cluster_node.san.paths import SYSFS, Settings, portal_of, read_attribute, working_paths

INTERFACE = "cluster"  # it has its own initiator name, so the machine keeps its name for other targets
DATABASES = ("/etc/iscsi/nodes", "/var/lib/iscsi/nodes")  # the folder depends on the release
RECORD_END = "# END RECORD"
PATH_SECONDS = 20


def node_command(settings: Settings, portal: str) -> tuple[str, ...]:
    """Return the beginning of a command about one portal."""
    return ("iscsiadm", "-m", "node", "-T", settings["iqn"], "-p", f"{portal}:{settings['port']}", "-I", INTERFACE)


def record_files(settings: Settings, portal: str) -> list[Path]:
    """Return the files with open-iscsi's settings for a portal. Their form depends on whether it knows the tag."""
    stems = [escape(f"{folder}/{settings['iqn']}/{portal},{settings['port']}") for folder in DATABASES]
    paths = (Path(path) for stem in stems for path in (*glob(stem), *glob(f"{stem},*/{INTERFACE}")))
    return [path for path in paths if f"iface.iscsi_ifacename = {INTERFACE}\n" in path.read_text()]


def with_values(record: str, values: dict[str, Any]) -> str:
    """Return the text of a record with these settings. An empty value removes a setting."""
    lines = [line for line in record.splitlines() if line.partition(" = ")[0] not in (*values, RECORD_END)]
    lines += [f"{key} = {value}" for key, value in values.items() if value != ""]
    return "\n".join([*lines, RECORD_END, ""])


def write_record(settings: Settings, portal: str) -> None:
    """Store the settings of a portal. iscsiadm would take the passwords only as arguments, which all can see."""
    if not record_files(settings, portal):
        interface = ("iscsiadm", "-m", "iface", "-I", INTERFACE, "-o")
        command_output(*interface, "new")  # this fails if it exists and is in use
        command_output(*interface, "update", "-n", "iface.initiatorname", "-v", settings["initiator"])
        run(*node_command(settings, portal), "-o", "new")
    for path in record_files(settings, portal):
        values = {"iface.initiatorname": settings["initiator"], **settings["record"]}
        if (text := with_values(path.read_text(), values)) != path.read_text():
            write_atomically(path, text, 0o600)


def own_sessions(settings: Settings) -> dict[str, str]:
    """Return the number of the session with each portal."""
    numbers = [
        path.name.removeprefix("session")
        for path in SYSFS.glob("class/iscsi_session/session*")
        if (read_attribute(path / "targetname"), read_attribute(path / "ifacename"))
        == (settings["iqn"], INTERFACE)
    ]
    return {portal_of(number): number for number in numbers}


def missing_luns(settings: Settings) -> list[str]:
    """Return the LUNs that have no device yet."""
    return [lun["name"] for lun in settings["luns"] if not os.path.exists(DEVICE_PREFIX + lun["name"])]


def connect(settings: Settings) -> Iterator[str]:
    """Begin the missing logins, and look for new LUNs. iscsid repeats a login until the portal answers."""
    run("modprobe", "--all", "iscsi_tcp", "dm_multipath", "sd_mod")
    sessions, missing = own_sessions(settings), missing_luns(settings)
    for lun in (lun for lun in settings["luns"] if lun["name"] in missing):
        run("multipath", "-a", lun["wwid"])  # by default, multipathd takes only the disks in this list
    for portal in settings["portals"]:
        write_record(settings, portal)
        if portal not in sessions:
            command_output(*node_command(settings, portal), "--login", "--no_wait")  # fails if one is under way
            yield f"log in to {portal}"
        elif missing:
            command_output("iscsiadm", "-m", "session", "-r", sessions[portal], "--rescan", seconds=60)
    if missing and sessions:
        command_output("multipathd", "reconfigure", seconds=60)
    yield from (f"attach the LUN {name}" for name in missing)


def explain_missing(settings: Settings) -> str:
    """Return why a LUN has not appeared."""
    name, target = missing_luns(settings)[0], f"{settings['iqn']} at {' or '.join(settings['portals'])}"
    states = {
        read_attribute(SYSFS / f"class/iscsi_session/session{n}/state") for n in own_sessions(settings).values()
    }
    if "LOGGED_IN" not in states:
        return (
            f"{settings['initiator']} cannot log in to {target}. Check the network, the CHAP user and password, "
            "and that the target allows this initiator; see: journalctl -u iscsid"
        )
    offered = sorted(
        {*re.findall(r"\S{9,}", command_output("multipathd", "show", "paths", "raw", "format", "%w"))}
    )
    return (
        f"the LUN {name} has not appeared, although this node has logged in to {target}. Check its `wwid`, and "
        f"that it is mapped to {settings['initiator']}. This node sees: {', '.join(offered) or 'no disk'}"
    )


def login(settings: Settings, seconds: float) -> dict[str, Any]:
    """Log in, and wait for the LUNs. Return the result for the module `run_program`. Raises RefusedError."""
    actions = list(connect(settings))
    wait_for(lambda: not missing_luns(settings), seconds, lambda: explain_missing(settings), period=1)
    with suppress(RefusedError):  # one path is enough to work with
        count = len(settings["portals"])
        wait_for(lambda: min(map(len, working_paths(settings).values())) >= count, PATH_SECONDS, "", period=1)
    return {"actions": actions, "diff": ""}


def logout(settings: Settings) -> None:
    """Remove the devices, log out, and delete the passwords. If a LUN is in use, keep the sessions."""
    for name in {lun["name"] for lun in settings["luns"]} - {*missing_luns(settings)}:
        if subprocess.run(["multipath", "-f", ALIAS_PREFIX + name], capture_output=True, check=False).returncode:
            raise RefusedError(f"the LUN {name} is in use, so this node stays logged in")
    for number in own_sessions(settings).values():
        command_output("iscsiadm", "-m", "session", "-r", number, "--logout", seconds=30)
    for portal in settings["portals"]:
        for path in record_files(settings, portal):
            path.unlink()
