"""Wait for work on a node for as long as it advances. Work advances if its processes read or write data."""

import subprocess
import tempfile
import time
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh

POLL_SECONDS = 10.0
MIN_BYTES_PER_SECOND = 50_000  # an idle server moves less than this, for its heartbeats and health checks
STALLED = 124  # the exit code of a command that made no progress, as with timeout(1)
# Prints the units that systemd is starting or stopping, the last line of a log, and then "PID BYTES" for the
# processes of those units and of the given units and programs. It needs no Python, which an update can break.
# See /proc/PID/io in proc(5); `read_bytes` adds the files that are mapped into memory.
PROBE = r"""
jobs=$(timeout 5 systemctl list-jobs --no-legend | awk '$4 == "running" {{print $2}}')
echo $jobs
printf '%s\n' "$(tail -n 1 {log} | tr '\r' '\n' | grep . | tail -n 1)"
for file in $(grep -lF "$(printf '/%s\n' $jobs {units} .none)" /proc/[0-9]*/cgroup) \
    $(grep -lxE {programs} /proc/[0-9]*/comm); do
  folder=${{file%/*}}
  awk -v pid=${{folder#/proc/}} '/^(rchar|wchar|read_bytes):/ {{sum += $2}}
    END {{printf "%s %.0f\n", pid, sum}}' $folder/io
done
true
"""
Report = Callable[[str], None]


@dataclass
class Activity:
    """Measures the work on a node. The units that systemd is starting or stopping always count.

    Attributes:
        units: The names of further services that do the work.
        programs: The names of further programs that do the work.
        log: A file whose last line describes the work.
        doing: What the node was doing at the last measurement.
        moved: The bytes that were read or written since the first measurement.
    """

    host: Host
    units: Collection[str] = ()
    programs: Collection[str] = ()
    log: str = "/dev/null"
    doing: str = ""
    moved: int = 0
    _counters: dict[str, int] | None = None
    _measured_at: float = field(default_factory=time.monotonic)

    def has_moved_data(self) -> bool:
        """Measure the work, and return whether it has moved data since the last measurement."""
        units = " ".join(ssh.shell_quote(f"{unit.removesuffix('.service')}.service") for unit in self.units)
        programs = ssh.shell_quote("|".join(self.programs))
        result = ssh.run(self.host, PROBE.format(log=self.log, units=units, programs=programs))
        if result.rc or result.out.count("\n") < 2:  # noqa: PLR2004 - the units and the log's line
            return False
        jobs, last_line, *rows = result.out.split("\n")
        counters = {pid: int(number) for pid, number in (row.split() for row in rows if row)}
        before = counters if self._counters is None else self._counters
        moved = sum(max(0, number - before.get(pid, 0)) for pid, number in counters.items())
        doing, now = f"waiting for {jobs}" if jobs else last_line.strip(), time.monotonic()
        advanced = moved > MIN_BYTES_PER_SECOND * (now - self._measured_at)
        self.doing, self.moved, self._counters, self._measured_at = doing, self.moved + moved, counters, now
        return advanced

    def describe(self) -> str:
        """Return what the node is doing, and how much data it has moved. The text can be empty."""
        megabytes = self.moved // 10**6
        return ", ".join(filter(None, (self.doing, f"{megabytes} MB read or written" if megabytes else "")))


def run_while_active(
    activity: Activity, command: str, patience: float, report: Report, stdin: str = ""
) -> ssh.CommandResult:
    """Run a command as root, and report its progress. Give up after `patience` seconds without progress."""
    seen = {""}  # a service that fails and starts again and again makes no progress
    deadline = time.monotonic() + patience
    with start(activity.host, command, stdin) as process:
        while time.monotonic() < deadline:
            with suppress(subprocess.TimeoutExpired):
                out, err = process.communicate(timeout=POLL_SECONDS)
                return ssh.CommandResult(activity.host.name, process.returncode, out, err)
            if activity.has_moved_data() or activity.doing not in seen:
                seen.add(activity.doing)
                deadline = time.monotonic() + patience
            if text := activity.describe():
                report(text)
    reason = "; ".join(filter(None, (f"no progress for {patience:g} s", activity.doing)))
    return ssh.CommandResult(activity.host.name, STALLED, "", reason)


@contextmanager
def start(host: Host, command: str, stdin: str) -> Iterator[subprocess.Popen[str]]:
    """Start a command as root. Its connection is closed when the block ends."""
    argv, pipe = [*ssh.argv(host), ssh.as_root(host, command)], subprocess.PIPE
    with tempfile.TemporaryFile("w+", encoding="utf-8") as file:
        file.write(stdin)
        file.seek(0)
        with subprocess.Popen(argv, stdin=file, stdout=pipe, stderr=pipe, text=True, errors="replace") as process:
            try:
                yield process
            finally:
                process.kill()
