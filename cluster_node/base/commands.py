"""Run other programs on the node."""

from __future__ import annotations  # the inspection also runs on Python 3.9

import subprocess
from typing import Any

from cluster_node.base.errors import RefusedError

MAX_ERROR_CHARS = 300  # only this many characters at the end of the error output are reported


def run(*args: str, stdin: str = "") -> str:
    """Run a program and return its standard output. If it fails, raise RefusedError with its last messages."""
    result = subprocess.run(args, input=stdin, capture_output=True, text=True, errors="replace", check=False)
    if result.returncode != 0:
        raise RefusedError(f"{args[0]} failed: {(result.stderr or result.stdout).strip()[-MAX_ERROR_CHARS:]}")
    return result.stdout


def systemctl(*args: str) -> subprocess.CompletedProcess[str]:
    """Run systemctl, and return its exit code and output. A non-zero exit code raises no exception."""
    return subprocess.run(["systemctl", *args], capture_output=True, text=True, errors="replace", check=False)


def command_output(*args: str, seconds: float | None = None) -> str:
    """Return the standard output of a program, or "" if the program is missing or runs longer than `seconds`."""
    try:
        result = subprocess.run(
            args, capture_output=True, text=True, errors="replace", timeout=seconds, check=False
        )
    except (OSError, subprocess.TimeoutExpired):
        return ""
    return result.stdout


def stop_process(process: subprocess.Popen[Any], seconds: float) -> None:
    """Terminate a process, and wait for it to exit. Kill it if it is still running after `seconds`."""
    process.terminate()
    try:
        process.wait(seconds)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
