"""Run a program on this machine with a time limit, and report its error."""

import subprocess
from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError

Done = subprocess.CompletedProcess[str]


def run_unchecked(argv: Sequence[str], *, timeout: float, stdin: str | None = None) -> Done:
    """Run a program and return the result, whatever its exit code.

    The timeout is in seconds. Raises ClusterError if the program is missing or does not end in time.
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
            start_new_session=True,  # shield it from Ctrl-C: an interrupted engine leaves incomplete objects
        )
    except FileNotFoundError as missing:
        raise ClusterError(
            f"{argv[0]} is not installed", why=str(missing), hint="install it, and try again"
        ) from missing
    except subprocess.TimeoutExpired as late:
        raise ClusterError(
            f"{program(argv)} did not answer in {timeout:.0f} s",
            why=last_lines(_text(late.stderr) or _text(late.stdout)),
            hint="run it yourself to see what it waits for: " + " ".join(argv[:12]),
        ) from late


def run(argv: Sequence[str], *, timeout: float, stdin: str | None = None, hint: str = "") -> str:
    """Run a program and return its standard output. Raises ClusterError with its error message if it fails."""
    done = run_unchecked(argv, timeout=timeout, stdin=stdin)
    if done.returncode:
        raise ClusterError(f"{program(argv)} failed", why=error_text(done), hint=hint)
    return done.stdout


def program(argv: Sequence[str]) -> str:
    """Return the program and its subcommand, without sudo and options."""
    words = [word for word in argv if not word.startswith("-") and word != "sudo"]
    skip = 1 if "--runtime" in argv[:4] else 0
    return " ".join([words[0], *words[1 + skip : 2 + skip]])


def error_text(done: Done) -> str:
    """Return the error message of a failed program, or its exit code if there is none."""
    return last_lines(done.stderr or done.stdout) or f"exit code {done.returncode}"


def last_lines(text: str, lines: int = 4) -> str:
    """Return the last non-empty lines of a program's output."""
    return "\n         ".join([line.strip() for line in text.splitlines() if line.strip()][-lines:])


def _text(output: bytes | str | None) -> str:
    """Return the output of a timed-out program as text. Depending on the Python version, `output` can be bytes."""
    return output.decode(errors="replace") if isinstance(output, bytes) else output or ""
