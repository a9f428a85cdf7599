"""Print which LUNs this node mounts, and what it exports that is not the cluster's, as JSON."""

import json
import os
import re
from contextlib import suppress
from glob import glob
from pathlib import Path

ALIAS_PREFIX = "san-"
DEVICE_PREFIX = f"/dev/mapper/{ALIAS_PREFIX}"
SAVED_TARGET = Path("/etc/rtslib-fb-target/saveconfig.json")


def mount_units() -> list[dict[str, str]]:
    """Return the units that mount a LUN."""
    texts = {
        path.name: path.read_text(errors="replace")
        for path in Path("/etc/systemd/system").glob("*.mount")
        if path.is_file()
    }
    return [
        {"unit": unit, "lun": match[1], "directory": match[2]}
        for unit, text in texts.items()
        if (match := re.search(rf"(?m)^What={DEVICE_PREFIX}(.+)\nWhere=(.+)$", text))
    ]


def foreign_exports() -> list[str]:
    """Return the storage objects of the kernel's target, running or saved, that are not LUNs of `cluster`."""
    names = {os.path.basename(os.path.dirname(path)) for path in glob("/sys/kernel/config/target/core/*/*/enable")}
    with suppress(FileNotFoundError, ValueError):
        names |= {row["name"] for row in json.loads(SAVED_TARGET.read_text()).get("storage_objects", ())}
    return sorted(name for name in names if not name.startswith(ALIAS_PREFIX))


def main() -> None:
    """Print the report."""
    found = re.findall(rf"(?m)^{DEVICE_PREFIX}(\S+) (\S+)", Path("/proc/mounts").read_text(errors="replace"))
    mounted = [{"lun": name, "directory": directory} for name, directory in found]
    print(json.dumps({"units": mount_units(), "mounted": mounted, "exported": foreign_exports()}))
