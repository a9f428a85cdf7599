"""Find the processors, memory and GPUs of a compute node, and whether it needs a driver. This changes nothing."""

import json
import re
from collections.abc import Sequence
from pathlib import Path

from cluster_node.base.files import read_json
from cluster_node.slurm import gpus
from cluster_node.slurm.tools import HARDWARE, Row

DRIVER_BOOT = Path("/etc/cluster/slurm-driver-boot")  # the ID of the boot during which the driver was installed
RESERVE_SHARE, RESERVE_LIMITS = 0.05, (256, 8192)  # the memory that jobs cannot have, in MiB
TOLERANCE = 0.03  # a new kernel changes the size of the memory a little


def usable_memory(total: int, known: int) -> int:
    """Return the memory for jobs, in MiB. It stays `known` while the machine has about that much."""
    usable = total - int(min(max(RESERVE_SHARE * total, RESERVE_LIMITS[0]), RESERVE_LIMITS[1]))
    return known if known <= total and abs(usable - known) <= TOLERANCE * usable else usable


def expected_gpus(known: Sequence[Row], found: Sequence[Row]) -> list[Row]:
    """Return the GPUs that the node should have. A missing one is not forgotten, but a new one can replace it."""
    return sorted(found if len(found) >= len(known) else known, key=lambda gpu: gpu["minor"])


def look() -> Row:
    """Return the hardware, and the state of the driver."""
    known: Row = read_json(HARDWARE) if HARDWARE.exists() else {"memory": 0, "gpus": []}
    total = int(re.findall(r"MemTotal: *(\d+)", Path("/proc/meminfo").read_text())[0]) // 1024
    found, boot = gpus.discover(), Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    return {
        "hardware": {
            "cpus": len(re.findall(r"(?m)^processor\s", Path("/proc/cpuinfo").read_text())),
            "memory": usable_memory(total, known["memory"]),
            "gpus": expected_gpus(known["gpus"], found),
        },
        "boot": boot,
        "has_slurmd": HARDWARE.exists(),
        "lacks_driver": not found and not known["gpus"] and gpus.has_card(),
        "driver_boot": DRIVER_BOOT.read_text().strip() if DRIVER_BOOT.exists() else "",
    }


def main() -> None:
    """Print the report as JSON."""
    print(json.dumps(look()))
