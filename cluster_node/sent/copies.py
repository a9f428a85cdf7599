"""Keep copies of the cluster's own files (topology, secrets and keys) on a node. The copies arrive encrypted.

The source of this file is sent to Python on the node, with a call of `main` appended. Each copy is one file, named
"ID.DIGEST.vault".
"""

import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

FOLDER = Path("/var/lib/cluster/own-files")
BACKUP_PROGRAM = Path("/usr/local/lib/cluster/backup")  # reads the repository; only backup nodes have it
VAULT_HEADER = "$ANSIBLE_VAULT;"
MAX_COPIES = 5
Row = dict[str, Any]


def main(request: Row, folder: Path = FOLDER) -> None:
    """Print the reply to a request, or exit with an error.

    The request has these keys:
        action: "last" describes the newest copy, "store" adds a copy, "give" prints one, and "remove" deletes all.
        chosen: Only for "give". The id of the copy, or "" for the newest one.
        digest: Only for "store". The hash of the archive.
        sealed: Only for "store". The encrypted archive.
    """
    if request["action"] == "give" and not versions(folder) and BACKUP_PROGRAM.exists():
        raise SystemExit(
            subprocess.run([sys.executable, "-B", BACKUP_PROGRAM, "own-give"], check=False).returncode
        )
    if request["action"] == "store":
        store(folder, request["digest"], request["sealed"])
    elif request["action"] == "remove":
        shutil.rmtree(folder, ignore_errors=True)
    matches = [path for path in versions(folder) if request.get("chosen", "") in ("", path.name.split(".")[0])]
    last = matches[-1].name.split(".") if matches else ["", ""]
    reply = {"id": last[0], "digest": last[1]}
    if request["action"] == "give":
        if not matches:
            raise SystemExit("error: this node has no such copy of the cluster's own files")
        reply["sealed"] = matches[-1].read_text(encoding="utf-8")
    print(json.dumps(reply))


def versions(folder: Path) -> list[Path]:
    """Return the stored copies, from oldest to newest."""
    return sorted(folder.glob("*.vault"))


def store(folder: Path, digest: str, encrypted: str) -> None:
    """Store a new copy, and delete all but the newest MAX_COPIES copies."""
    if not encrypted.startswith(VAULT_HEADER):
        raise SystemExit("error: the cluster's own files are not encrypted, so they are not stored")
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    seconds, nanoseconds = divmod(time.time_ns(), 10**9)
    name = f"cluster-{time.strftime('%Y%m%dT%H%M%S', time.gmtime(seconds))}-{nanoseconds:09}"
    temporary = folder / "draft"
    temporary.touch(mode=0o600)
    with temporary.open("w", encoding="utf-8") as file:
        file.write(encrypted)
        file.flush()
        os.fsync(file.fileno())
    temporary.rename(folder / f"{name}.{digest}.vault")
    for old in versions(folder)[:-MAX_COPIES]:
        old.unlink()
