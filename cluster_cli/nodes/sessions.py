"""Run Python programs as root on nodes.

The first contact with a node opens a session, which is a Python process that runs all later programs. This saves
time, because starting a process takes longer than running most of the programs. Without a session, each program
runs in a new process.

A session is closed during changes that could break it. The next program for the node reopens the session.
"""

import json
import subprocess
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from tempfile import TemporaryFile
from threading import Lock, Timer

from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_node.sent import interpreter

# Runs the program on stdin. Most of its objects come from imports, so it collects garbage rarely, and not at exit.
RUN_STDIN = "import gc, sys; gc.set_threshold(100000); exec(sys.stdin.buffer.read()); gc.freeze()"
PYTHON_COMMAND = f"python3 -I -c {ssh.shell_quote(RUN_STDIN)}"
LOW_PRIORITY_COMMAND, NORMAL_PRIORITY_COMMAND = f"exec nice {PYTHON_COMMAND}", f"exec {PYTHON_COMMAND}"
INTERPRETER_COMMAND = f"exec python3 -I -c {ssh.shell_quote(sent_script('sent.interpreter'))}"
CLOSE_SECONDS = 2


class Session:
    """An SSH connection to a Python process on a node.

    Attributes:
        other_output: Output that is not a program's reply, such as output of the command that starts Python.
    """

    def __init__(self, host: Host, command: str, options: Iterable[str] = ()) -> None:
        self.node, self.other_output, self.timed_out, self.busy_lock = host.name, "", False, Lock()
        self.errors = TemporaryFile("w+", errors="replace")  # noqa: SIM115  # open as long as the session
        self.process = subprocess.Popen(
            [*ssh.argv(host, *options), command],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self.errors,
            text=True,
            errors="replace",
        )

    def run(self, program: str, timeout: float, after_login: float = 0) -> ssh.CommandResult | None:
        """Run a program. Return None if the connection was closed.

        Args:
            after_login: If given, this time limit replaces `timeout` as soon as the first line of output arrives.
        """
        assert self.process.stdin
        assert self.process.stdout
        timer = Timer(timeout, self.kill_on_timeout)
        timer.start()
        try:
            self.process.stdin.write(json.dumps(program) + "\n")
            self.process.stdin.flush()
            for line in self.process.stdout:
                if line.startswith(interpreter.REPLY_PREFIX):
                    return ssh.CommandResult(self.node, *json.loads(line.removeprefix(interpreter.REPLY_PREFIX)))
                if after_login and not self.other_output:
                    timer.cancel()
                    timeout, timer = after_login, Timer(after_login, self.kill_on_timeout)
                    timer.start()
                self.other_output += line
        except BrokenPipeError:
            pass  # the command has exited; `close` reads its output
        finally:
            timer.cancel()
        return ssh.CommandResult(self.node, 124, "", f"no answer within {timeout:g} s") if self.timed_out else None

    def kill_on_timeout(self) -> None:
        """Kill the connection. This is called when a program exceeds its time limit."""
        self.timed_out = True
        self.process.kill()

    def close_stdin(self) -> None:
        """Close the standard input of the process on the node, so that the process exits."""
        with suppress(BrokenPipeError):
            self.process.stdin.close()  # type: ignore[union-attr]

    def close(self) -> ssh.CommandResult:
        """Close the connection. Return SSH's exit code, and all output except the programs' replies."""
        self.close_stdin()
        timer = Timer(CLOSE_SECONDS, self.process.kill)
        timer.start()
        with self.process, self.errors:  # leaving this block waits for the process to exit
            self.other_output += self.process.stdout.read()  # type: ignore[union-attr]
            code = self.process.wait()
            timer.cancel()
            self.errors.seek(0)
            return ssh.CommandResult(self.node, code, self.other_output, self.errors.read())


# Sessions are keyed by control directory and node, like SSH's shared connections.
_open_sessions: dict[tuple[str, str], Session] = {}
_to_reopen: dict[tuple[str, str], Host] = {}


def session_key(host: Host) -> tuple[str, str]:
    """Return the key of a node's session."""
    return str(host.vars.get("ansible_control_path_dir")), host.name


def open_session(
    host: Host, command: str, program: str, *, timeout: float, after_login: float = 0, options: Iterable[str] = ()
) -> ssh.CommandResult:
    """Open a session, and run its first program.

    Return the output of the command and the program. If the command exited before the program responded, return
    the command's exit code and error output.

    Args:
        command: A shell command whose last step is INTERPRETER_COMMAND.
        after_login: See `Session.run`.
    """
    close([host])
    session = Session(host, command, options)
    result = session.run(program, timeout, after_login)
    if result is None or session.timed_out:
        exit_result = session.close()
        return result or exit_result
    _open_sessions[session_key(host)] = session
    return ssh.CommandResult(host.name, result.rc, session.other_output + result.out, result.err)


def run(
    host: Host, program: str, *, timeout: float = 20, options: Iterable[str] = (), urgent: bool = False
) -> ssh.CommandResult:
    """Run a Python program on a node, in its session if there is one.

    Args:
        options: The SSH options to use if a new connection is needed.
        urgent: Whether to use normal priority if the program needs a new process. By default, that process has a
            lower priority than the node's services.
    """
    if _to_reopen.pop(session_key(host), None):
        return open_session(
            host, ssh.as_root(host, INTERPRETER_COMMAND), program, timeout=timeout, options=options
        )
    session = _open_sessions.get(session_key(host))
    ready = session and session.process.poll() is None
    # If the session is busy, use a new process, because a lock renewal must not wait for another program.
    if session and ready and session.busy_lock.acquire(blocking=False):
        try:
            result = session.run(program, timeout)
        finally:
            session.busy_lock.release()
        if result is None or session.timed_out:
            close([host])
        return result or ssh.CommandResult(host.name, 255, "", "the connection was lost")
    return ssh.run(
        host,
        NORMAL_PRIORITY_COMMAND if urgent else LOW_PRIORITY_COMMAND,
        stdin=program,
        timeout=timeout,
        options=options,
    )


@contextmanager
def suspended(hosts: Sequence[Host]) -> Iterator[None]:
    """Keep these nodes' sessions closed during a `with` block.

    If the block succeeds, each session is reopened when the next program for its node runs.
    """
    closed = {
        session_key(host): host
        for host in hosts
        if session_key(host) in _open_sessions or session_key(host) in _to_reopen
    }
    close(hosts)
    yield
    _to_reopen.update(closed)


def close(hosts: Iterable[Host]) -> None:
    """Close the sessions of these nodes."""
    keys = [session_key(host) for host in hosts]
    for key in keys:
        _to_reopen.pop(key, None)
    closing = [session for key in keys if (session := _open_sessions.pop(key, None))]
    for session in closing:
        session.close_stdin()
    for session in closing:
        session.close()
