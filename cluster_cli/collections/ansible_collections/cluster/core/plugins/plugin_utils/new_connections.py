"""Test logins with new SSH connections, which share nothing with open ones, not even on the way to a jump host."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import TypedDict

UNSHARED = ("-o", "ControlPath=none", "-o", "BatchMode=yes")
SHOW_SOURCE, CHECK_SUDO = "echo cluster-source $SSH_CONNECTION", "sudo -n true"
PARALLEL = 8  # by default, sshd starts to drop connections when 10 are waiting for their login (MaxStartups)
LOGIN_SECONDS, PAUSE_SECONDS = 30, 1
# Errors that another attempt would not cure. Repeated failures could get the control machine banned.
REFUSAL = re.compile(
    r".*(Permission denied|Too many authentication|administratively prohibited|Host key verification failed"
    r"|Unable to negotiate|sudo(?:-rs)?: ).*"
)


class Route(TypedDict):
    """How the control machine reaches a node through a jump host or another proxy.

    Attributes:
        ssh: The ssh command line, without a remote command.
        proxy: The node's ProxyJump or ProxyCommand.
        source: The address from which the node sees the connection come.
    """

    ssh: list[str]
    proxy: str
    source: str


@contextmanager
def unshared_environment(folder: Path) -> Iterator[dict[str, str]]:
    """Yield an environment in which the command `ssh` uses no shared connection. `folder` holds a temporary file.

    ssh starts another ssh for each jump host, and passes no options to it. With ControlMaster in the user's
    configuration, that process would use an old connection, to which the old settings of the jump host apply.
    """
    with tempfile.TemporaryDirectory(dir=folder) as programs:
        wrapper, program = Path(programs, "ssh"), shutil.which("ssh") or "/usr/bin/ssh"
        # For ProxyJump, ssh starts itself by the name under which it was started.
        wrapper.write_text(f'#!/usr/bin/env bash\nexec -a ssh {shlex.join([program, *UNSHARED])} "$@"\n')
        wrapper.chmod(0o700)
        yield {**os.environ, "PATH": f"{programs}{os.pathsep}{os.environ.get('PATH', os.defpath)}"}


def run(ssh: Sequence[str], command: str, environment: Mapping[str, str]) -> tuple[str, str]:
    """Run a command over a new connection. Return its output, and the error, which is empty after a success."""
    try:
        result = subprocess.run(
            [ssh[0], *UNSHARED, *ssh[1:], command],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            env=environment,
            timeout=LOGIN_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return "", f"no answer within {LOGIN_SECONDS} s"
    if result.returncode == 0:
        return result.stdout, ""
    refusal = REFUSAL.search(result.stderr)
    last_line = result.stderr.strip().rpartition("\n")[2] or f"exit code {result.returncode}"
    return "", (refusal[0] if refusal else last_line).strip().rstrip(".")


def log_in(ssh: Sequence[str], command: str, environment: Mapping[str, str], deadline: float) -> tuple[str, str]:
    """Like `run`, but repeat the attempt until it succeeds, is refused, or `deadline` (monotonic) has passed."""
    pause = PAUSE_SECONDS
    while True:
        output, error = run(ssh, command, environment)
        if not error or REFUSAL.search(error) or time.monotonic() + pause > deadline:
            return output, error
        time.sleep(pause)
        pause *= 2


def for_each[T](names: Collection[str], work: Callable[[str], T]) -> dict[str, T]:
    """Return the result of `work` for each node. Several nodes are handled at once."""
    with ThreadPoolExecutor(PARALLEL) as pool:
        return dict(zip(names, pool.map(work, names), strict=True))


def find_routes(commands: Mapping[str, list[str]], environment: Mapping[str, str]) -> dict[str, Route]:
    """Return the routes of the nodes that are behind a proxy, and that answer. `commands` has each node's ssh."""

    def find(name: str) -> Route | None:
        program, *arguments = commands[name]
        settings, _ = run([program, "-G", *arguments], "true", environment)
        if not (proxy := re.search(r"(?m)^proxy(?:jump|command) .*", settings)):
            return None
        ssh = [program, *unshared_proxy_command(proxy[0]), *arguments]
        output, _ = log_in(ssh, SHOW_SOURCE, environment, time.monotonic() + 4 * PAUSE_SECONDS)
        source = re.search(r"cluster-source ?(\S*)", output)
        return Route(ssh=ssh, proxy=proxy[0], source=source[1]) if source else None

    return {name: route for name, route in for_each(commands, find).items() if route}


def unshared_proxy_command(setting: str) -> list[str]:
    """Return the option that stops a ProxyCommand from sharing connections, if it starts ssh by its full path."""
    match = re.fullmatch(r"proxycommand ((?:exec )?/\S*/ssh) (.*)", setting)
    return ["-o", f"ProxyCommand={match[1]} {shlex.join(UNSHARED)} {match[2]}"] if match else []


def nodes_to_test(node: str, addresses: Collection[str], routes: Mapping[str, Route]) -> list[str]:
    """Return the other nodes to log in to after a change of `node`, which has these addresses.

    These are all nodes that see their connection come from `node`. The name of a jump host does not tell which
    machine it is, so `node` could also be an earlier hop of any other route. One node of each route is therefore
    tested, too. It is not the same one for every `node`, because firewalls limit the rate of connections.
    """
    groups: dict[tuple[str, str], list[str]] = {}
    for name, route in sorted(routes.items()):
        groups.setdefault((route["proxy"], route["source"]), []).append(name)
    chosen = []
    for (_, source), names in groups.items():
        chosen += names if source in addresses else [next((name for name in names if name >= node), names[0])]
    return [name for name in chosen if name != node]
