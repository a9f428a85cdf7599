"""Run a load generator on this machine or on a node."""

import json
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from threading import Timer

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.node_programs import files_of
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.clients import on_node

HERE = [sys.executable, "-m", "cluster_node.drill.load"]
START_SECONDS = 30  # extra time to connect, and to finish the last requests
END_SECONDS = 5
FATAL = "FATAL: "


class FailedError(ClusterError):
    """A load generator that ended early, because it got no connection or lost it."""


def generate(words: Sequence[str], files: Mapping[str, str], host: Host | None, *, seconds: float) -> str:
    """Run a load generator, and return its output.

    Raises FailedError if it ends early, and ClusterError if it is not installed.

    Args:
        words: The command with its arguments.
        files: The files that are created in its working directory, as text by name.
        host: The node that runs it, or None for this machine.
        seconds: How long the load lasts.
    """
    place, program = host.name if host else "this machine", words[0]
    parts = [files_of("drill.load")] if host else []
    lines = [json.dumps(part) + "\n" for part in [*parts, {"files": files, "words": words}]]
    answer, errors = ask(on_node(host) if host else HERE, "".join(lines), seconds + START_SECONDS)
    if not answer:
        raise ClusterError(f"{program} gave no result", where=place, why=short(errors))
    code, output, errors = json.loads(answer)
    if code is None:
        raise missing(program, host)
    if code:
        raise FailedError(f"{program} failed", where=place, why=short(errors or output))
    return str(output)


def ask(command: Sequence[str], text: str, seconds: float) -> tuple[str, str]:
    """Send `text` to a program, and return its stdout and stderr. Closing its standard input stops the program."""
    with (
        tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as errors,
        subprocess.Popen(
            command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=errors,
            text=True,
            start_new_session=True,  # Ctrl-C reaches only `cluster`, which then stops the program
        ) as process,
    ):
        assert process.stdin
        assert process.stdout
        limit = Timer(seconds, process.kill)
        limit.start()
        try:
            process.stdin.write(text)
            process.stdin.flush()
            answer = process.stdout.read()
        except BrokenPipeError:  # the program has exited; its error output says why
            answer = ""
        finally:
            limit.cancel()
            end(process)
        errors.seek(0)
        return answer, errors.read()


def end(process: subprocess.Popen[str]) -> None:
    """Close the input of a program, and wait until it has ended its load generator."""
    try:
        process.communicate(timeout=END_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()


def refuse_missing(program: str, host: Host | None) -> None:
    """Raise ClusterError (exit 2) if a load generator is not installed on `host` (None for this machine)."""
    if not host and not shutil.which(program):
        raise missing(program, host)
    if host and (answer := ssh.run(host, f"command -v {program}", sudo=False)).rc:
        if answer.reached:
            raise missing(program, host)
        what, hint = (
            f"{host.name} does not answer",
            "see: cluster status; or choose another node with --clients-on",
        )
        raise ClusterError(what, why=short(answer.err), hint=hint, code=Exit.UNREACHABLE)


def short(text: str) -> str:
    """Return the cause from a load generator's error output.

    For sysbench, that is its "FATAL:" lines, except those that only name a failed function. Otherwise it is the
    last line.
    """
    lines = [line for line in text.splitlines() if line.strip()] or ["it ended without a message"]
    marked = [line.removeprefix(FATAL) for line in lines if line.startswith(FATAL)]
    return "; ".join(line for line in marked if not line.startswith("`")) or lines[-1]


def missing(program: str, host: Host | None) -> ClusterError:
    """Return the error for a load generator that is not installed."""
    install = f"apt-get install -y {program}"
    hint = f"sudo {install}; or use a node: --clients-on NODE"
    if host:
        hint = f"cluster exec -n {host.name} '{install}'"
    where = host.name if host else "this machine"
    return ClusterError(f"{program} is not installed", where=where, hint=hint, code=Exit.USAGE)
