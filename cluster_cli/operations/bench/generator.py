"""Run a load generator on this machine or on a node."""

import json
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from threading import Timer

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.node_programs import program_files
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.nodes.sent_programs import remote_command
from cluster_cli.platforms import install_hint

LOCAL_COMMAND = [sys.executable, "-m", "cluster_node.drill.load"]
START_SECONDS = 30  # extra time to connect, and to finish the last requests
STOP_SECONDS = 5
FATAL = "FATAL: "


class GeneratorError(ClusterError):
    """A load generator exited early, because it could not connect or lost its connection."""


def run_generator(args: Sequence[str], files: Mapping[str, str], host: Host | None, *, seconds: float) -> str:
    """Run a load generator, and return its output.

    Raises GeneratorError if the load generator exits early, and ClusterError if it is not installed.

    Args:
        args: The command with its arguments.
        files: The files to create in the command's working directory. Each file name maps to its text.
        host: The node that runs the command, or None for this machine.
        seconds: How long the load lasts.
    """
    location, program = host.name if host else "this machine", args[0]
    parts = [program_files("drill.load")] if host else []
    lines = [json.dumps(part) + "\n" for part in [*parts, {"files": files, "words": args}]]
    reply, errors = run_with_input(
        remote_command(host) if host else LOCAL_COMMAND, "".join(lines), seconds + START_SECONDS
    )
    if not reply:
        raise ClusterError(f"{program} gave no result", where=location, why=failure_reason(errors))
    code, output, errors = json.loads(reply)
    if code is None:
        raise not_installed_error(program, host)
    if code:
        raise GeneratorError(f"{program} failed", where=location, why=failure_reason(errors or output))
    return str(output)


def run_with_input(command: Sequence[str], text: str, timeout: float) -> tuple[str, str]:
    """Send `text` to a program, and return its stdout and stderr. The program must exit when stdin is closed."""
    with (
        tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as errors,
        subprocess.Popen(
            command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=errors,
            text=True,
            errors="replace",
            start_new_session=True,  # Ctrl-C reaches only `cluster`, which then stops the program
        ) as process,
    ):
        assert process.stdin
        assert process.stdout
        kill_timer = Timer(timeout, process.kill)
        kill_timer.start()
        try:
            process.stdin.write(text)
            process.stdin.flush()
            output = process.stdout.read()
        except BrokenPipeError:  # the program has exited; its error output says why
            output = ""
        finally:
            kill_timer.cancel()
            stop_process(process)
        errors.seek(0)
        return output, errors.read()


def stop_process(process: subprocess.Popen[str]) -> None:
    """Stop the program that runs a load generator, by closing its stdin. Kill it if it does not exit in time."""
    try:
        process.communicate(timeout=STOP_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()


def refuse_missing(program: str, host: Host | None) -> None:
    """Raise ClusterError (exit 2) if a load generator is not installed on `host` (None for this machine)."""
    if not host and not shutil.which(program):
        raise not_installed_error(program, host)
    if host and (reply := ssh.run(host, f"command -v {program}", sudo=False)).rc:
        if reply.reached:
            raise not_installed_error(program, host)
        message, hint = (
            f"{host.name} does not answer",
            "see: cluster status; or choose another node with --clients-on",
        )
        raise ClusterError(message, why=failure_reason(reply.err), hint=hint, code=Exit.UNREACHABLE)


def failure_reason(text: str) -> str:
    """Return the cause of a failure from a load generator's error output.

    sysbench gives the cause in lines that start with "FATAL:". FATAL lines that only name a failed function are
    skipped. If no FATAL line remains, the last line of the output is returned.
    """
    lines = [line for line in text.splitlines() if line.strip()] or ["it exited without a message"]
    fatal = [line.removeprefix(FATAL) for line in lines if line.startswith(FATAL)]
    return "; ".join(line for line in fatal if not line.startswith("`")) or lines[-1]


def not_installed_error(program: str, host: Host | None) -> ClusterError:
    """Return the error for a load generator that is not installed."""
    install = install_hint("-y", program)
    hint = f"sudo {install}; or use a node: --clients-on NODE"
    if host:
        hint = f"cluster exec -n {host.name} '{install}'"
    where = host.name if host else "this machine"
    return ClusterError(f"{program} is not installed", where=where, hint=hint, code=Exit.USAGE)
