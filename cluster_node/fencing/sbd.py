"""Prepare this node for sbd, or for running without it. Usage: sbd STEP MODE REQUEST

  check     fail unless the watchdog and the disks can be used
  prepare   initialise empty disks, take a slot on each, and adapt Pacemaker's wait for the watchdog
  enable    let sbd start with Corosync
  retire    undo `enable`, if this role has set sbd up

MODE is `apply`, or `look` to change nothing. REQUEST is JSON: the variable `fencing_sbd`, `node` and `members`.
The program prints its changes.
"""

import json
import os
import re
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster_node.base.commands import command_output, run, systemctl
from cluster_node.base.disks import SBD_MAGIC
from cluster_node.base.errors import RefusedError

DROP_IN = Path("/etc/systemd/system/sbd.service.d/50-cluster.conf")
MIB = 1 << 20
MIN_BYTES, HEAD_BYTES, TAIL_BYTES = 4 * MIB, 1024 * MIB, 16 * MIB  # sbd itself writes only to the first 2 MiB
WAIT_PROPERTY = ("crm_attribute", "--type", "crm_config", "--name", "stonith-watchdog-timeout")
Request = dict[str, Any]
Changes = Iterator[tuple[str, tuple[str, ...]]]  # each a description and a command


def is_initialised(disk: str) -> bool:
    """Return True for a disk of sbd, and False for an empty one. Raises RefusedError for any other."""
    try:
        with Path(disk).open("rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)  # another node may have written to it
            if file.read(len(SBD_MAGIC)) == SBD_MAGIC:
                return True
            size = file.seek(0, os.SEEK_END)
            for offset in {*range(0, min(size, HEAD_BYTES), MIB), *range(max(0, size - TAIL_BYTES), size, MIB)}:
                if os.pread(file.fileno(), MIB, offset).strip(b"\0"):
                    raise RefusedError(
                        f"{disk} holds data, and was not changed. Another node may be using it. Give sbd a disk "
                        "that holds only zeros"
                    )
    except OSError as error:
        raise RefusedError(f"{disk} cannot be read: {error.strerror}. Every member needs sbd's disks") from None
    if size < MIN_BYTES:
        raise RefusedError(f"{disk} is too small for sbd, which needs {MIN_BYTES // MIB} MiB")
    return False


def check(request: Request) -> Changes:
    """Raise RefusedError if sbd could not start, because Corosync would then not start either."""
    if request["softdog"]:
        try:
            run("modprobe", "--dry-run", "softdog")
        except (RefusedError, OSError):
            raise RefusedError("this node's kernel has no module softdog, so sbd has no watchdog") from None
    elif not Path(request["watchdog"]).is_char_device():
        raise RefusedError(
            f"this node has no watchdog {request['watchdog']}. Turn it on in the firmware or the hypervisor, "
            "name another in `fencing.sbd.watchdog`, or set `softdog: true`"
        )
    for disk in request["disks"]:
        is_initialised(disk)
    yield from ()


def prepare_disk(disk: str, request: Request) -> Changes:
    """Yield the commands that give a disk sbd's header, and this node a slot on it."""
    sbd, seconds, node = ("sbd", "-d", disk), request["seconds"], request["node"]
    slots: list[str] = []
    if not is_initialised(disk):
        yield f"initialise the empty disk {disk}", (*sbd, "-1", str(seconds), "-4", str(2 * seconds), "create")
    elif shutil.which("sbd"):  # in check mode, it may not be installed yet
        slots = [line.split()[1] for line in run(*sbd, "list").splitlines() if line[:1].isdigit()]
        erase = f"stop all nodes that use it, and erase it: dd if=/dev/zero of={disk} bs=1M oflag=direct"
        if slots and not set(slots) & set(request["members"]):
            raise RefusedError(f"{disk} belongs to the sbd of {', '.join(slots)}. Use another disk; or {erase}")
        header = dict(re.findall(r"Timeout \((\w+)\)\s*: (\d+)", run(*sbd, "dump")))
        if (int(header["watchdog"]), int(header["msgwait"])) != (seconds, 2 * seconds):
            raise RefusedError(
                f"{disk} was initialised with a watchdog of {header['watchdog']} s and a wait of "
                f"{header['msgwait']} s, but the topology means {seconds} s and {2 * seconds} s. "
                f"Restore `fencing.sbd.timeout`; or {erase}"
            )
    if node not in slots:
        yield f"take a slot on {disk}", (*sbd, "allocate", node)


def adapt_wait(seconds: int) -> Changes:
    """Yield the command that makes a running Pacemaker wait at least `seconds` for a watchdog, or 0 for never.

    This must precede sbd's restart: Pacemaker exits on a node whose watchdog is missing, or slower than the wait.
    """
    current = re.match(r"\d+", command_output(*WAIT_PROPERTY, "--query", "--quiet", seconds=30))
    if current and int(current[0]) and not seconds:
        yield "stop relying on the watchdog alone", (*WAIT_PROPERTY, "--delete")
    elif current and 0 < int(current[0]) < seconds:
        yield f"wait {seconds} s for a watchdog", (*WAIT_PROPERTY, "--update", str(seconds))


def prepare(request: Request) -> Changes:
    """Yield the changes that must precede sbd's new settings."""
    for disk in request["disks"]:
        yield from prepare_disk(disk, request)
    yield from adapt_wait(0 if request["disks"] else 2 * request["seconds"])


def enable(_: Request) -> Changes:
    """Yield the commands that let sbd start with Corosync."""
    if systemctl("show", "--value", "--property=NeedDaemonReload", "sbd").stdout.strip() == "yes":
        yield "read sbd's unit again", ("systemctl", "daemon-reload")
    if systemctl("is-enabled", "sbd").returncode:
        yield "enable sbd", ("systemctl", "enable", "sbd")


def retire(_: Request) -> Changes:
    """Yield the commands after which Corosync starts without sbd."""
    if DROP_IN.exists():
        yield from adapt_wait(0)
        yield "disable sbd", ("systemctl", "disable", "sbd")


STEPS = {"check": check, "prepare": prepare, "enable": enable, "retire": retire}


def main() -> None:
    """Run the step that is given on the command line."""
    step, mode, request = sys.argv[1:]
    try:
        for description, command in STEPS[step](json.loads(request)):
            if mode == "apply":
                run(*command)
            print(description)
    except RefusedError as error:
        sys.exit(str(error))
