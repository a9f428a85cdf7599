"""Read or write this node's record of the cluster's holdings: what names or locates its data and its work.

read DIGEST   Print the record. The holdings are left out if they have this digest, because the caller knows them.
write         Store the record that is on standard input.
"""

import json
import os
import sys
from pathlib import Path

RECORD = Path("/var/lib/cluster/holdings.json")


def read(digest: str) -> dict[str, object]:
    """Return the record, or {} if there is none."""
    if not RECORD.exists():
        return {}
    record: dict[str, object] = json.loads(RECORD.read_bytes())
    return {**record, "holdings": None} if record["digest"] == digest else record


def write(text: str) -> None:
    """Replace the record, so that a loss of power leaves the old or the new one."""
    RECORD.parent.mkdir(mode=0o700, exist_ok=True)
    with RECORD.with_suffix(".new").open("w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fsync(file)
    RECORD.with_suffix(".new").rename(RECORD)


if __name__ == "__main__":
    if sys.argv[1] == "read":
        print(json.dumps(read(sys.argv[2])))
    else:
        write(sys.stdin.read())
