"""Run other programs on the node."""

import subprocess
from typing import Any

from cluster_node.base.errors import RefusedError

SHOWN = 300  # characters of the error output that are reported


def run(*words: str, stdin: str = "") -> str:
    """Run a program and return its standard output. If it fails, raise RefusedError with its last messages."""
    done = subprocess.run(words, input=stdin, capture_output=True, text=True, errors="replace", check=False)
    if done.returncode != 0:
        raise RefusedError(f"{words[0]} failed: {(done.stderr or done.stdout).strip()[-SHOWN:]}")
    return done.stdout


def systemctl(*words: str) -> subprocess.CompletedProcess[str]:
    """Run systemctl and return its exit code and output. A non-zero code, as from `is-active`, is not an error."""
    return subprocess.run(["systemctl", *words], capture_output=True, text=True, errors="replace", check=False)


def output(*words: str, seconds: float | None = None) -> str:
    """Return the standard output of a program, or "" if the program is missing or runs longer than `seconds`."""
    try:
        done = subprocess.run(
            words, capture_output=True, text=True, errors="replace", timeout=seconds, check=False
        )
    except (OSError, subprocess.TimeoutExpired):
        return ""
    return done.stdout


def stop(process: subprocess.Popen[Any], seconds: float) -> None:
    """End a program, and wait for it. Kill it if that takes too long."""
    process.terminate()
    try:
        process.wait(seconds)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
