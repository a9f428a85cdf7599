"""Speed up tests: run each `cluster` command in a fork of a process that has already imported the modules.

Tests start `cluster` hundreds of times, and imports are most of the cost of a short command. Each command still
has its own process, environment and output. Tests of the program's startup must use the executable instead.
"""

import atexit
import functools
import gc
import importlib
import json
import os
import pkgutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import traceback
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NoReturn

from tests.paths import ROOT

CLUSTER = Path(sys.executable).parent / "cluster"
# Commands import these libraries on demand.
LIBRARIES = ("ansible_runner.interface", "cryptography.x509", "pytest")


def run(args: Sequence[object], env: Mapping[str, str], timeout: float = 600) -> subprocess.CompletedProcess[str]:
    """Run `cluster` with `args` in the directory / and without input. Return a result like `subprocess.run`."""
    argv, (ours, theirs) = [str(CLUSTER), *map(str, args)], socket.socketpair()
    with ours, tempfile.TemporaryFile("w+") as out, tempfile.TemporaryFile("w+") as err:
        with theirs:
            socket.send_fds(get_server(env.get("PATH", "")), [b"."], [theirs.fileno(), out.fileno(), err.fileno()])
        ours.settimeout(timeout)
        ours.sendall(json.dumps([argv, dict(env)]).encode() + b"\n")
        with ours.makefile() as replies:
            pid = int(replies.readline())
            try:
                code = int(replies.readline() or -signal.SIGKILL)
            except TimeoutError:
                os.kill(pid, signal.SIGKILL)
                raise subprocess.TimeoutExpired(argv, timeout) from None
        out.seek(0)
        err.seek(0)
        return subprocess.CompletedProcess(argv, code, out.read(), err.read())


@functools.cache
def get_server(path: str) -> socket.socket:
    """Return a socket to a fork server. The server is started on first use, and exits when this process exits.

    Each value of PATH has its own server, because some modules read that variable when they are imported.
    """
    ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
    argv = [sys.executable, "-m", __name__]
    with theirs:
        process = subprocess.Popen(argv, stdin=theirs.fileno(), cwd=ROOT, env=os.environ | {"PATH": path})
    atexit.register(process.wait)
    atexit.register(ours.close)
    return ours


def serve() -> None:
    """Fork for each request, until the test process closes the connection."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # after Ctrl-C, tests still need the server to remove their labs
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # no zombies
    preload()
    requests = socket.socket(fileno=os.dup(0))
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    while descriptors := socket.recv_fds(requests, 1, 3)[1]:
        if not os.fork():
            requests.close()
            handle_request(*descriptors)
        for descriptor in descriptors:
            os.close(descriptor)


def preload() -> None:
    """Import all commands, and compile the report's templates. Parse a topology, which builds the validators."""
    os.environ["PYDANTIC_DISABLE_PLUGINS"] = "__all__"  # as in `main`
    from cluster_cli import commands
    from cluster_cli.render.load import parse
    from cluster_cli.runs.report.html import template_environment
    from cluster_cli.topology import templates

    modules = pkgutil.walk_packages(commands.__path__, f"{commands.__name__}.")
    for name in (*(module.name for module in modules), *LIBRARIES):
        importlib.import_module(name)
    parse(templates.render_template("full", "demo"))
    for name in ("report.html.j2", "report.css"):
        template_environment().get_template(name)
    gc.freeze()


def handle_request(connection: int, out: int, err: int) -> NoReturn:
    """Run one command in this process. Send the process ID first, and the exit code at the end."""
    from cluster_cli.commands.main import main

    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    os.set_inheritable(connection, False)
    for source, target in ((out, 1), (err, 2)):
        os.dup2(source, target)
        os.close(source)
    os.chdir("/")
    with open(connection, closefd=False) as request:
        sys.argv, env = json.loads(request.readline())
    os.environ.clear()
    os.environ.update(env)
    tempfile.tempdir = None  # read TMPDIR again
    os.write(connection, f"{os.getpid()}\n".encode())
    code = 1
    try:
        main()
    except SystemExit as system_exit:
        code = int(system_exit.code or 0)
    except BaseException:
        traceback.print_exc()
    run_exit_handlers()
    os.write(connection, f"{code}\n".encode())
    os._exit(code)


def run_exit_handlers() -> None:
    """Join threads, run atexit functions and flush the output, as Python does before it exits."""
    threading._shutdown()  # type: ignore[attr-defined]
    atexit._run_exitfuncs()
    sys.stdout.flush()
    sys.stderr.flush()


if __name__ == "__main__":
    serve()
