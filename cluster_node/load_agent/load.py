"""Measure how busy this node is: the share of the time in which work waits for processors, memory or disks."""

import os
from pathlib import Path

RESOURCES = ("cpu", "memory", "io")
# Each sample moves the load by a part of the difference: by 11 % on an idle server, and by 1 % at full load.
# One point more or less changes a small weight by much, so large steps would make that weight oscillate.
LARGEST_STEP, SMALLEST_STEP = 0.11, 0.01


def pressure_files(root: Path = Path("/")) -> list[Path]:
    """Return the files with the kernel's pressure information; empty if the kernel has none.

    /proc describes the whole machine, so the node's own cgroup comes first. In a container, the two differ.
    """
    lines = (root / "proc/self/cgroup").read_text(encoding="utf-8").splitlines()
    top = next((line[3:].partition("/system.slice")[0] for line in lines if line.startswith("0::")), "")
    patterns = (f"sys/fs/cgroup{top}/%s.pressure", f"sys/fs/cgroup/unified{top}/%s.pressure", "proc/pressure/%s")
    for pattern in patterns:
        files = [root / (pattern % resource) for resource in RESOURCES]
        try:
            waited_seconds(files)
        except OSError:
            continue
        return files
    return []


def waited_seconds(files: list[Path]) -> list[float]:
    """Return, for each resource, for how long some task has waited for it since the boot."""
    return [int(file.read_text(encoding="ascii").split("total=")[1].split()[0]) / 1e6 for file in files]


def waiting_share(stat: str, processors: int) -> float:
    """Return the share of the runnable tasks that have no processor. `stat` is the text of /proc/stat."""
    running = int(stat.partition("procs_running")[2].split(maxsplit=1)[0]) - 1  # without this process
    return 1 - processors / running if running > processors else 0.0


class Load:
    """The smoothed load, from 0 (nothing waits) to 1 (something always waits)."""

    def __init__(self, files: list[Path], now: float) -> None:
        self.files, self.value = files, 0.0
        self.waited, self.sampled_at = waited_seconds(files), now

    def sample(self, now: float) -> None:
        """Measure the time since the last sample."""
        waited = waited_seconds(self.files)
        if self.files:
            share = max(new - old for new, old in zip(waited, self.waited, strict=True)) / (now - self.sampled_at)
        else:
            share = waiting_share(Path("/proc/stat").read_text(encoding="ascii"), os.cpu_count() or 1)
        self.waited, self.sampled_at = waited, now
        step = LARGEST_STEP - (LARGEST_STEP - SMALLEST_STEP) * self.value
        self.value += step * (min(1.0, share) - self.value)

    def percent(self, minimum: int) -> int:
        """Return the percentage of its weight that the server should have, from `minimum` to 100."""
        return round(minimum + (100 - minimum) * (1 - self.value))
