"""Measure the time that a tool needs, and its processor time on this machine and on the nodes."""

import os
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path
from resource import RUSAGE_CHILDREN, getrusage
from time import monotonic, sleep

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh

TICKS = os.sysconf("SC_CLK_TCK")
# Prints a node's processor time: the sum of utime, stime, cutime and cstime of all processes (proc_pid_stat(5)).
# Processes that have exited are counted too, because their time is included in cutime and cstime of PID 1.
NODE_TICKS = (
    "cat /proc/[0-9]*/stat | awk '{ sub(/.*\\) /, \"\"); sum += $12 + $13 + $14 + $15 } END { print sum }'"
)


@dataclass(frozen=True)
class Usage:
    """The time that a run took, in seconds.

    Attributes:
        wall: Elapsed time.
        own: Processor time of the tool and the nodes.
        machine: Processor time of the whole machine.
    """

    wall: float
    own: float
    machine: float

    @property
    def busy(self) -> bool:
        """Whether other programs used more than a tenth of the processors."""
        return self.machine - self.own > 0.1 * self.wall * (os.cpu_count() or 1)


def measure(hosts: Iterable[Host], work: Callable[[], None]) -> Usage:
    """Call `work`, which changes `hosts`, and return the time that it used."""
    hosts = tuple(hosts)
    before, machine, start_time = tool_cpu_seconds(hosts), machine_cpu_seconds(), monotonic()
    work()
    wall, machine = monotonic() - start_time, machine_cpu_seconds() - machine
    return Usage(wall, tool_cpu_seconds(hosts) - before, machine)


def is_idle(seconds: float = 2) -> bool:
    """Watch the machine, and return whether its programs use at most a tenth of the processors."""
    before = machine_cpu_seconds()
    sleep(seconds)
    return not Usage(seconds, 0, machine_cpu_seconds() - before).busy


def tool_cpu_seconds(hosts: Iterable[Host]) -> float:
    """Return the processor time of the exited children of this process, and of all processes on the nodes."""
    local_usage = getrusage(RUSAGE_CHILDREN)
    nodes = ssh.on_all(hosts, lambda host: float(ssh.run(host, NODE_TICKS).out) / TICKS)
    return local_usage.ru_utime + local_usage.ru_stime + sum(nodes.values())


def machine_cpu_seconds() -> float:
    """Return the time in which the processors of this machine were not idle (proc_stat(5))."""
    user, nice, system, _idle, _iowait, *others = Path("/proc/stat").read_text().splitlines()[0].split()[1:9]
    return sum(map(int, (user, nice, system, *others))) / TICKS
