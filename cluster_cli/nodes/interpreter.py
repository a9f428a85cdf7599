"""Run Python programs read from stdin (one JSON string per line), and print their outcomes. Runs on the nodes."""

import io
import json
import os
import sys
from contextlib import redirect_stderr, redirect_stdout

MARK = "cluster-answer "  # begins the line with an outcome: exit code, output and errors


def main() -> None:
    """Run programs with low priority until stdin ends. For the programs, descriptors 0 and 1 are /dev/null."""
    os.nice(10)
    requests, answers = os.fdopen(os.dup(0)), os.fdopen(os.dup(1), "w")
    nowhere = os.open(os.devnull, os.O_RDWR)
    os.dup2(nowhere, 0)
    os.dup2(nowhere, 1)
    for line in requests:
        print(MARK + json.dumps(outcome(json.loads(line))), file=answers, flush=True)


def outcome(program: str) -> "tuple[int, str, str]":
    """Run a program in this process. Return its outcome."""
    out, errors, code = io.StringIO(), io.StringIO(), 0
    with redirect_stdout(out), redirect_stderr(errors):
        try:
            exec(compile(program, "program", "exec"), {"__name__": "__main__"})  # noqa: S102
        except Exception:  # noqa: BLE001
            code = 1
            sys.excepthook(*sys.exc_info())
    return code, out.getvalue(), errors.getvalue()


if __name__ == "__main__":
    main()
