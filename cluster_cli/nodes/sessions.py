"""Run Python programs as root on nodes.

First contact opens a session on each node: a Python process that runs all later programs, because starting a
process takes longer than most of the programs. Without a session, a program runs in a new process.

While Ansible changes a node, its session is closed. The next program for the node opens it again.
"""

import json
import subprocess
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from tempfile import TemporaryFile
from threading import Lock, Timer
from types import ModuleType

from cluster_cli.contract.host import Host
from cluster_cli.nodes import interpreter, ssh

NEW_PROCESS, URGENT_PROCESS = "exec nice python3 -I -", "exec python3 -I -"
INTERPRETER = f"exec python3 -I -c {ssh.quoted(Path(interpreter.__file__).read_text())}"
END_SECONDS = 2


class Session:
    """An SSH connection to a Python process on a node.

    Attributes:
        before: Output that is not the answer of a program, such as that of the command that started the process.
    """

    def __init__(self, host: Host, command: str, options: Iterable[str] = ()) -> None:
        self.node, self.before, self.late, self.free = host.name, "", False, Lock()
        self.errors = TemporaryFile("w+", errors="replace")  # noqa: SIM115  # open as long as the session
        self.process = subprocess.Popen(
            [*ssh.argv(host, *options), command],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self.errors,
            text=True,
            errors="replace",
        )

    def run(self, program: str, timeout: float, after_login: float = 0) -> ssh.Answer | None:
        """Run a program. Return None if the connection ended.

        Args:
            after_login: If given, the time limit that begins with the first line of output. It replaces `timeout`.
        """
        assert self.process.stdin
        assert self.process.stdout
        limit = Timer(timeout, self.stop)
        limit.start()
        try:
            self.process.stdin.write(json.dumps(program) + "\n")
            self.process.stdin.flush()
            for line in self.process.stdout:
                if line.startswith(interpreter.MARK):
                    return ssh.Answer(self.node, *json.loads(line.removeprefix(interpreter.MARK)))
                if after_login and not self.before:
                    limit.cancel()
                    timeout, limit = after_login, Timer(after_login, self.stop)
                    limit.start()
                self.before += line
        except BrokenPipeError:
            pass  # the command ended; its output is read by `end`
        finally:
            limit.cancel()
        return ssh.Answer(self.node, 124, "", f"no answer within {timeout:g} s") if self.late else None

    def stop(self) -> None:
        """End the connection because the program takes too long."""
        self.late = True
        self.process.kill()

    def hang_up(self) -> None:
        """Close the standard input of the process on the node, so that the process ends."""
        with suppress(BrokenPipeError):
            self.process.stdin.close()  # type: ignore[union-attr]

    def end(self) -> ssh.Answer:
        """Close the connection. Return the exit code of SSH, and all output except the answers of programs."""
        self.hang_up()
        limit = Timer(END_SECONDS, self.process.kill)
        limit.start()
        with self.process, self.errors:  # waits for the end
            self.before += self.process.stdout.read()  # type: ignore[union-attr]
            code = self.process.wait()
            limit.cancel()
            self.errors.seek(0)
            return ssh.Answer(self.node, code, self.before, self.errors.read())


_open: dict[tuple[str, str], Session] = {}  # by control directory and node, like the shared connections of SSH
_to_reopen: dict[tuple[str, str], Host] = {}


def importing(module: ModuleType, program: str) -> str:
    """Return the program with the source of a module prepended, so that it can import the module on a node."""
    text = Path(str(module.__file__)).read_text()
    return f"""import sys, types
if {module.__name__!r} not in sys.modules:
    sys.modules[{module.__name__!r}] = module = types.ModuleType({module.__name__!r})
    exec({text!r}, module.__dict__)
{program}"""


def key_of(host: Host) -> tuple[str, str]:
    """Return the key of a node's session."""
    return str(host.vars.get("ansible_control_path_dir")), host.name


def begin(
    host: Host, command: str, program: str, *, timeout: float, after_login: float = 0, options: Iterable[str] = ()
) -> ssh.Answer:
    """Open a session, and run its first program.

    Return the output of the command and the program. If the command ended before the program answered, return
    the command's exit code and error output.

    Args:
        command: A shell command whose last step is to start INTERPRETER.
        after_login: See `Session.run`.
    """
    close([host])
    session = Session(host, command, options)
    answer = session.run(program, timeout, after_login)
    if answer is None or session.late:
        ended = session.end()
        return answer or ended
    _open[key_of(host)] = session
    return ssh.Answer(host.name, answer.rc, session.before + answer.out, answer.err)


def run(
    host: Host, program: str, *, timeout: float = 20, options: Iterable[str] = (), urgent: bool = False
) -> ssh.Answer:
    """Run a Python program on a node, in its session if there is one.

    Args:
        options: The SSH options to use if a new connection is needed.
        urgent: Whether a new process gets the normal priority. Otherwise it yields to the node's services.
    """
    if _to_reopen.pop(key_of(host), None):
        return begin(host, ssh.as_root(host, INTERPRETER), program, timeout=timeout, options=options)
    session = _open.get(key_of(host))
    ready = session and session.process.poll() is None
    # If the session is busy, use a new process: a renewal of the lock must not wait for another program.
    if session and ready and session.free.acquire(blocking=False):
        try:
            answer = session.run(program, timeout)
        finally:
            session.free.release()
        if answer is None or session.late:
            close([host])
        return answer or ssh.Answer(host.name, 255, "", "the connection was lost")
    return ssh.run(
        host, URGENT_PROCESS if urgent else NEW_PROCESS, stdin=program, timeout=timeout, options=options
    )


@contextmanager
def suspended(hosts: Sequence[Host]) -> Iterator[None]:
    """Close the sessions of these nodes for a block. If the block succeeds, they are opened again when needed."""
    closed = {key_of(host): host for host in hosts if key_of(host) in _open or key_of(host) in _to_reopen}
    close(hosts)
    yield
    _to_reopen.update(closed)


def close(hosts: Iterable[Host]) -> None:
    """Close the sessions of these nodes."""
    keys = [key_of(host) for host in hosts]
    for key in keys:
        _to_reopen.pop(key, None)
    ended = [session for key in keys if (session := _open.pop(key, None))]
    for session in ended:
        session.hang_up()
    for session in ended:
        session.end()
