"""Machine faults: power loss and a wrong clock. Both are refused in a container: they would hit its host."""

import os
import subprocess
import time
from collections.abc import Mapping
from typing import Any

from cluster_node.base.commands import systemctl
from cluster_node.base.errors import RefusedError

FIRST_NAMESPACE = "pid:[4026531836]"  # a kernel's initial PID namespace (PROC_PID_INIT_INO in linux/proc_ns.h)
TRUE_TIME = "/run/cluster-drill/true-time"  # holds the Unix time of the boot, according to the correct clock
WRONG_SECONDS = 3600
CLOCK = "chrony"


def refuse_container() -> None:
    """Raise RefusedError if systemd-detect-virt or the PID namespace shows that this is a container."""
    detected = subprocess.run(["systemd-detect-virt", "--quiet", "--container"], check=False).returncode == 0
    if detected or os.readlink("/proc/self/ns/pid") != FIRST_NAMESPACE:
        raise RefusedError("a container shares the power and the clock of its machine")


def cut_power(_request: Mapping[str, Any]) -> None:
    """Restart the machine at once, without writing its memory to the disk (the kernel's sysrq guide)."""
    refuse_container()
    with open("/proc/sysrq-trigger", "w", encoding="ascii") as file:
        file.write("b")


def shift_clock(_request: Mapping[str, Any]) -> None:
    """Set the clock an hour ahead, and stop its synchronisation."""
    refuse_container()
    with open(TRUE_TIME, "w", encoding="ascii") as file:  # before any change, because `correct_clock` needs it
        file.write(str(time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)))
    systemctl("stop", CLOCK)
    time.clock_settime(time.CLOCK_REALTIME, time.time() + WRONG_SECONDS)


def correct_clock(_request: Mapping[str, Any]) -> None:
    """Set the true time, if the fault had begun, and synchronise the clock again."""
    if os.path.exists(TRUE_TIME):
        with open(TRUE_TIME, encoding="ascii") as file:
            booted = float(file.read())
        time.clock_settime(time.CLOCK_REALTIME, booted + time.clock_gettime(time.CLOCK_BOOTTIME))
        systemctl("start", CLOCK)


def stay_on(_request: Mapping[str, Any]) -> None:
    """Do nothing: the machine restarts by itself."""
