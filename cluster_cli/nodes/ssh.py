"""Run commands on nodes in parallel, through the same SSH connections that Ansible uses."""

import shlex
import subprocess
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.base.errors import Exit
from cluster_cli.contract.connection import NO_REMOTE_COMMAND, path_option
from cluster_cli.contract.host import Host
from cluster_cli.platforms import PYTHON_PATH

MAX_PARALLEL = 16


@dataclass(frozen=True)
class CommandResult:
    """The result of a command on a node. An `rc` of 255 means that SSH failed, and 124 means a timeout."""

    node: str
    rc: int
    out: str
    err: str

    @property
    def reached(self) -> bool:
        """Whether the node ran the command."""
        return self.rc not in (255, 124)

    @property
    def exit_code(self) -> Exit:
        """The exit code that `cluster` should have if it fails because of this result."""
        return Exit.FAILED if self.reached else Exit.UNREACHABLE


def control_path_option(host: Host) -> str:
    """Return the SSH option that names the socket of a node's shared connection."""
    return path_option("ControlPath", f"{host.vars['ansible_control_path_dir']}/%C")


def argv(host: Host, *options: str, tty: bool = False) -> list[str]:
    """Return the ssh command line for a node. It ends with the destination, and has no remote command."""
    host_vars = host.vars
    # ssh uses the first value of an option, so the caller's options override the options below
    args = ["ssh", *(arg for option in options for arg in ("-o", option))]
    args += ["-o", control_path_option(host)]
    args += [
        "-o",
        "ControlMaster=auto",
        "-o",
        "ControlPersist=60s",
        "-o",
        "LogLevel=ERROR",
        "-o",
        NO_REMOTE_COMMAND,
    ]
    args += shlex.split(str(host_vars["ansible_ssh_common_args"]))
    if "ansible_ssh_private_key_file" in host_vars:
        args += ["-i", str(Path(host_vars["ansible_ssh_private_key_file"]).expanduser())]
    args += ["-p", str(host_vars["ansible_port"]), "-l", str(host_vars["ansible_user"])]
    return [*args, "-t" if tty else "-T", str(host_vars["ansible_host"])]


def run(
    host: Host,
    command: str,
    *,
    stdin: str = "",
    timeout: float = 20,
    sudo: bool = True,
    options: Iterable[str] = (),
    partial_output: bool = False,
) -> CommandResult:
    """Run a shell command on a node, by default as root.

    The timeout is in seconds. If the command times out, its output is returned only if `partial_output` is true.
    """
    try:
        result = subprocess.run(
            [*argv(host, *options), as_root(host, command) if sudo else command],
            input=stdin,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=timeout,
            check=False,
        )
    except subprocess.TimeoutExpired as expired:
        out, err = (whole_lines(expired.stdout), whole_lines(expired.stderr)) if partial_output else ("", "")
        return CommandResult(host.name, 124, out, f"{err}no answer within {timeout:g} s")
    return CommandResult(host.name, result.returncode, result.stdout, result.stderr)


def whole_lines(output: bytes | None) -> str:
    """Return the output of an interrupted command as text in which every line ends with a newline."""
    return "".join(f"{line}\n" for line in (output or b"").decode(errors="replace").splitlines())


def as_root(host: Host, command: str) -> str:
    """Return a shell command that runs `command` as root with the umask 022, whatever sudo or PAM sets."""
    return with_sudo(host, f"umask 022; {with_python(host, command)}")


def with_python(host: Host, command: str) -> str:
    """Return a shell command in which `python3` is the additional Python, if the node's system has one."""
    return f"export {PYTHON_PATH}; {command}" if host.platform.python else command


def root_prefix(host: Host) -> str:
    """Return the words before a single program that run it as root, and with the search path of `with_python`."""
    sudo = "sudo -n " if host.vars["ansible_become"] else ""
    return f"{sudo}env {PYTHON_PATH} " if host.platform.python else sudo


def with_sudo(host: Host, command: str) -> str:
    """Return a shell command that runs `command` as root, using sudo if the node's SSH user needs it."""
    return f"sudo -n sh -c {shell_quote(command)}" if host.vars["ansible_become"] else command


def shell_quote(text: str) -> str:
    """Quote the text as a single argument for a POSIX shell."""
    return "'" + text.replace("'", "'\\''") + "'"


def on_all[T](hosts: Iterable[Host], work: Callable[[Host], T]) -> dict[str, T]:
    """Run `work` for all hosts in parallel. Return the results by node, in the given order."""
    hosts = list(hosts)
    with ThreadPoolExecutor(max_workers=MAX_PARALLEL) as pool:
        return dict(zip((host.name for host in hosts), pool.map(work, hosts), strict=True))


def close_all(hosts: Iterable[Host]) -> None:
    """Make the next command open a new SSH connection, which checks the host key again.

    The shared connections stop accepting new commands. Commands that are already running continue.
    """
    folders = {Path(str(host.vars["ansible_control_path_dir"])) for host in hosts}
    sockets = [socket for folder in folders if folder.is_dir() for socket in folder.iterdir()]
    with ThreadPoolExecutor(max_workers=MAX_PARALLEL) as pool:
        list(pool.map(close, sockets))


def close(socket: Path) -> None:
    """Stop a shared SSH connection from accepting new commands."""
    args = ["ssh", "-O", "stop", "-o", path_option("ControlPath", socket), "none"]
    subprocess.run(args, capture_output=True, check=False, timeout=10)
    socket.unlink(missing_ok=True)
