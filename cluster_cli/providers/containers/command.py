"""Run a program on this machine with a time limit, and report failures."""

import subprocess
from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError

ProcessResult = subprocess.CompletedProcess[str]


def run_unchecked(argv: Sequence[str], *, timeout: float, stdin: str | None = None) -> ProcessResult:
    """Run a program and return the result, whatever its exit code.

    The timeout is in seconds. Raises ClusterError if the program is missing or does not exit in time.
    """
    try:
        return subprocess.run(
            list(argv),
            input=stdin if stdin is not None else "",
            text=True,
            errors="replace",
            capture_output=True,
            timeout=timeout,
            check=False,
            # Shield the program from Ctrl-C. An interrupted podman or docker would leave incomplete objects.
            start_new_session=True,
        )
    except FileNotFoundError as error:
        raise ClusterError(
            f"{argv[0]} is not installed", why=str(error), hint="install it, and try again"
        ) from error
    except subprocess.TimeoutExpired as expired:
        raise ClusterError(
            f"{command_name(argv)} did not finish within {timeout:.0f} s",
            why=last_lines(_as_text(expired.stderr) or _as_text(expired.stdout)),
            hint="run it yourself to see what it is waiting for: " + " ".join(argv[:12]),
        ) from expired


def run(argv: Sequence[str], *, timeout: float, stdin: str | None = None, hint: str = "") -> str:
    """Run a program and return its standard output. Raises ClusterError with its error message if it fails."""
    result = run_unchecked(argv, timeout=timeout, stdin=stdin)
    if result.returncode:
        raise ClusterError(f"{command_name(argv)} failed", why=error_text(result), hint=hint)
    return result.stdout


def command_name(argv: Sequence[str]) -> str:
    """Return the program and its subcommand, without sudo and options."""
    args = [arg for arg in argv if not arg.startswith("-") and arg != "sudo"]
    skip = 1 if "--runtime" in argv[:4] else 0
    return " ".join([args[0], *args[1 + skip : 2 + skip]])


def error_text(result: ProcessResult) -> str:
    """Return a failed program's error message, or its exit code if it printed nothing."""
    return last_lines(result.stderr or result.stdout) or f"exit code {result.returncode}"


def last_lines(text: str, lines: int = 4) -> str:
    """Return the last non-empty lines of a program's output."""
    return "\n         ".join([line.strip() for line in text.splitlines() if line.strip()][-lines:])


def _as_text(output: bytes | str | None) -> str:
    """Return the output of a timed-out program as text. Depending on the Python version, `output` can be bytes."""
    return output.decode(errors="replace") if isinstance(output, bytes) else output or ""
