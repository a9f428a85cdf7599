"""Run shell commands and Python programs, and print their outcomes as JSON. Runs on the nodes.

The request is {"commands": {name: text}, "programs": {name: [source, argument, ...]}, "seconds": limit of each}.
Starting a process takes longer than most commands. So one shell runs all commands, in parallel, and this process
runs the Python programs, one after the other. Each program can import its own copy of `cluster_node`, from the
directory where a role installed it.
"""

import io
import json
import os
import shlex
import signal
import subprocess
import sys
import time
from contextlib import redirect_stderr, redirect_stdout
from typing import Any

AT_ONCE = 8
LATE = 124  # as from timeout(1)
RUNNING = -1
Row = tuple[int, str, str]


class Shell:
    """A shell that runs commands in several queues. All output stays in memory."""

    def __init__(self, commands: dict[str, str]) -> None:
        self.began, self.names = time.monotonic(), list(commands)
        self.files = [(os.memfd_create("out"), os.memfd_create("errors")) for _ in commands]
        script = os.memfd_create("script")
        os.write(script, self.script(list(commands.values())).encode())
        self.process = subprocess.Popen(
            ["/bin/sh", path_of(script)],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        )

    def script(self, commands: list[str]) -> str:
        """Return the script. It prints "INDEX RUNNING" before each command, and "INDEX EXIT_CODE" after it."""
        steps = [
            f"echo {i} {RUNNING}\n(eval {shlex.quote(text)}) >{path_of(out)} 2>{path_of(errors)}\necho {i} $?\n"
            for i, (text, (out, errors)) in enumerate(zip(commands, self.files, strict=True))
        ]
        queues = ["".join(steps[i::AT_ONCE]) for i in range(min(AT_ONCE, len(steps)))]
        return "".join(f"{{\n{queue}}} &\n" for queue in queues) + "wait\n"

    def outcomes(self, seconds: int) -> dict[str, Row]:
        """Wait until all commands have ended or the time is over. Return the outcomes of those that started."""
        try:
            said = self.process.communicate(timeout=max(0.1, self.began + seconds - time.monotonic()))[0]
        except subprocess.TimeoutExpired:
            os.killpg(self.process.pid, signal.SIGKILL)
            said = self.process.communicate()[0]
        codes = {int(number): int(code) for number, code in map(bytes.split, said.splitlines())}
        if not codes:
            raise RuntimeError("/bin/sh runs no commands")
        texts = [(content(out), content(errors)) for out, errors in self.files]
        return {
            self.names[i]: late(seconds) if code == RUNNING else (code, *texts[i]) for i, code in codes.items()
        }


def main(request: dict[str, Any]) -> None:
    """Print the outcomes by name: exit code, output and errors."""
    sys.dont_write_bytecode = True  # `cluster up` would take bytecode files for manual changes
    left, seconds = dict(request["commands"]), request["seconds"]
    shell = Shell(left) if left else None
    found = {name: call(words, seconds) for name, words in request["programs"].items()}
    while shell:
        found.update(shell.outcomes(seconds))
        # Commands that were queued behind one that timed out have not started yet.
        left = {name: text for name, text in left.items() if name not in found}
        shell = Shell(left) if left else None
    json.dump(found, sys.stdout)


def call(words: list[str], seconds: int) -> Row:
    """Run a Python program in this process. Return its outcome."""
    sys.argv, out, errors, code = ["-c", *words[1:]], io.StringIO(), io.StringIO(), 0
    path = list(sys.path)
    signal.signal(signal.SIGALRM, stop)
    signal.alarm(seconds)
    with redirect_stdout(out), redirect_stderr(errors):
        try:
            exec(compile(words[0], "program", "exec"), {"__name__": "__main__"})  # noqa: S102
        except Stopped:
            return late(seconds)
        except SystemExit as ending:
            code = ending.code if isinstance(ending.code, int) else int(ending.code is not None)
            print(ending.code if isinstance(ending.code, str) else "", end="", file=errors)
        except Exception:  # noqa: BLE001
            code = 1
            sys.excepthook(*sys.exc_info())
        finally:
            signal.alarm(0)
            sys.path[:] = path
            forget_package()
    return code, out.getvalue(), errors.getvalue()


def forget_package() -> None:
    """Unload the modules of `cluster_node`, because the next program may import a different copy of them."""
    for name in [name for name in sys.modules if name.split(".")[0] == "cluster_node"]:
        del sys.modules[name]


class Stopped(BaseException):
    """Raised in a program that exceeds its time limit."""


def stop(_signal: int, _frame: object) -> None:
    """Handle SIGALRM."""
    raise Stopped


def late(seconds: int) -> Row:
    """Return the outcome of a command that exceeded its time limit."""
    return LATE, "", f"no answer within {seconds} s"


def path_of(file: int) -> str:
    """Return the path by which other processes can open a file descriptor of this process."""
    return f"/proc/{os.getpid()}/fd/{file}"


def content(file: int) -> str:
    """Return all that was written to a file, and close it."""
    os.lseek(file, 0, os.SEEK_SET)
    with os.fdopen(file, "rb") as opened:
        return opened.read().decode(errors="replace")
