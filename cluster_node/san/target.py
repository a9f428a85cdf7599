"""Create the files of the target's LUNs. Usage: target STEP FOLDER LUNS

  look     report the files that are missing
  create   create them

LUNS is the role's variable `san_target_luns`, as JSON. No step changes or deletes a file that exists.
"""

import json
import os
from functools import partial
from pathlib import Path
from typing import Any

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.steps import run_step

RESERVATIONS = "/etc/rtslib-fb-target/pr"  # without it, the kernel cannot save reservations


def create_file(path: Path, size: int) -> None:
    """Create a file with all its blocks, so that no write to the LUN fails for lack of space."""
    path.parent.mkdir(0o700, exist_ok=True)
    unfinished = path.with_suffix(".new")
    descriptor = os.open(unfinished, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    try:
        os.posix_fallocate(descriptor, 0, size)
        os.fsync(descriptor)
    except OSError as error:
        unfinished.unlink()
        raise RefusedError(
            f"{path} cannot get {size >> 20} MiB: {error.strerror}. Make room, or give {path.parent} its own disk"
        ) from None
    finally:
        os.close(descriptor)
    unfinished.rename(path)
    run("sync", str(path.parent))


def prepare(folder: str, text: str, *, apply: bool) -> dict[str, Any]:
    """Create the missing files, or only report them. Raises RefusedError if a file has another size."""
    actions = []
    for lun in json.loads(text):
        path, size = Path(folder, f"{lun['name']}.img"), lun["bytes"]
        if not path.exists():
            actions.append(f"create the LUN {lun['name']} of {size >> 20} MiB")
            if apply:
                create_file(path, size)
        elif (present := path.stat().st_size) != size:
            raise RefusedError(
                f"the LUN {lun['name']} has {present >> 20} MiB, and its size cannot change. "
                f"Set `size: {present >> 20}m`; to get more room, add a new LUN and copy the files"
            )
    if apply:
        os.makedirs(RESERVATIONS, exist_ok=True)
    return {"actions": actions, "diff": ""}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"look": partial(prepare, apply=False), "create": partial(prepare, apply=True)})
