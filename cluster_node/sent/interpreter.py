"""Run Python programs that arrive on stdin, one JSON string per line, and print their outcomes."""

import gc
import io
import json
import os
import sys
from contextlib import redirect_stderr, redirect_stdout

REPLY_PREFIX = "cluster-answer "  # marks a line that holds a program's exit code, stdout and stderr


def main() -> None:
    """Run programs with low priority until stdin is closed. The programs see /dev/null on descriptors 0 and 1."""
    os.nice(10)
    os.umask(0o022)  # sudo or PAM may have set a stricter one
    gc.set_threshold(100_000)  # most objects come from imports and are never garbage
    requests, replies = os.fdopen(os.dup(0)), os.fdopen(os.dup(1), "w")
    devnull = os.open(os.devnull, os.O_RDWR)
    os.dup2(devnull, 0)
    os.dup2(devnull, 1)
    for line in requests:
        print(REPLY_PREFIX + json.dumps(run_program(json.loads(line))), file=replies, flush=True)


def run_program(program: str) -> "tuple[int, str, str]":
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
    os._exit(0)  # skips the slow cleanup of modules; all replies have been flushed
