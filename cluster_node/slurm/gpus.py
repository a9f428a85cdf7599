"""Ask nvidia-smi for the node's GPUs and their health."""

import csv
import shutil
from collections.abc import Sequence
from pathlib import Path
from xml.etree import ElementTree

from cluster_node.base.commands import command_output
from cluster_node.slurm.tools import Row

FIELDS = (
    *("uuid", "memory.total", "memory.used", "ecc.errors.uncorrected.volatile.total"),
    *("retired_pages.pending", "remapped_rows.failure"),
)
PCI_DEVICES, NVIDIA, DISPLAY_CLASS = Path("/sys/bus/pci/devices"), "0x10de", "0x03"


def has_card() -> bool:
    """Return whether the machine has an NVIDIA card, even without a driver."""
    return any(
        (device / "vendor").read_text().strip() == NVIDIA
        and (device / "class").read_text().startswith(DISPLAY_CLASS)
        for device in PCI_DEVICES.glob("*")
    )


def discover() -> list[Row]:
    """Return the GPUs that answer. `minor` is the number of the device file, which can differ from the index."""
    text = command_output("nvidia-smi", "-q", "-x", seconds=60) if shutil.which("nvidia-smi") else ""
    try:
        root = ElementTree.fromstring(text)  # noqa: S314 - the output of the node's own driver
    except ElementTree.ParseError:
        return []
    rows = (
        [gpu.findtext(tag, "") for tag in ("minor_number", "uuid", "product_name")] for gpu in root.findall("gpu")
    )
    return [{"minor": int(minor), "uuid": uuid, "name": name} for minor, uuid, name in rows if minor.isdigit()]


def number(text: str) -> int | None:
    """Return a number; None for a value such as "[N/A]"."""
    return int(text) if text.isdigit() else None


def fault(values: Sequence[str]) -> str:
    """Return what is wrong with a GPU, given the values of FIELDS; empty if nothing is."""
    _, _, _, errors, retiring, remapping = values
    if broken := next((value for value in values if any(word in value for word in ("lost", "rror", "reset"))), ""):
        return broken.strip("[]")
    if number(errors):
        return f"{errors} uncorrected memory errors"
    return "faulty memory" if {retiring.lower(), remapping.lower()} & {"yes", "1"} else ""


def describe(known: Sequence[Row], seconds: float) -> list[Row]:
    """Return the state of each GPU that the node should have. `index` is its place among Slurm's GPUs."""
    query = ("nvidia-smi", f"--query-gpu={','.join(FIELDS)}", "--format=csv,noheader,nounits")
    text = command_output(*query, seconds=seconds) if known else ""
    answers = {
        row[0]: row for row in csv.reader(text.splitlines(), skipinitialspace=True) if len(row) == len(FIELDS)
    }
    rows = []
    for index, gpu in enumerate(known):
        values = answers.get(gpu["uuid"]) if Path(f"/dev/nvidia{gpu['minor']}").exists() else None
        total, used = map(number, values[1:3]) if values else (None, None)
        problem = fault(values) if values else "missing"
        rows.append({"index": index, "name": gpu["name"], "fault": problem, "memory_mib": total, "used_mib": used})
    return rows
