"""Run a load generator in a temporary directory that holds its input files, and print the result.

The first line of standard input is a JSON object with `files` (contents by file name) and `words` (the command
as a list of arguments). The output is a JSON array in the format [exit code, stdout, stderr]; the exit code is
null if the load generator is not installed. The load generator is killed when standard input closes, so it never
outlives the command that started it.
"""

import json
import os
import select
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

POLL_INTERVAL = 0.05  # seconds between checks for the end of standard input
Result = tuple["int | None", str, str]


def run(files: Mapping[str, str], args: Sequence[str], folder: Path) -> Result:
    """Write `files` to `folder`, and run a command there until the command exits or standard input closes."""
    for name, text in files.items():
        (folder / name).write_text(text, encoding="utf-8")
    output, errors = folder / "output", folder / "errors"
    with output.open("wb") as out, errors.open("wb") as err:
        try:
            process = subprocess.Popen(args, stdin=subprocess.DEVNULL, stdout=out, stderr=err, cwd=folder)
        except FileNotFoundError:
            return None, "", ""
        while process.poll() is None:
            if select.select([sys.stdin], [], [], POLL_INTERVAL)[0]:
                process.kill()
                process.wait()
    return process.returncode, output.read_text("utf-8", "replace"), errors.read_text("utf-8", "replace")


def main() -> int:
    """Run the command that standard input describes."""
    request = json.loads(sys.stdin.readline())
    with tempfile.TemporaryDirectory(prefix="cluster-drill-") as folder:  # readable only by its owner
        result = json.dumps(run(request["files"], request["words"], Path(folder)))
    os.write(sys.stdout.fileno(), result.encode())
    return 0


if __name__ == "__main__":
    sys.exit(main())
