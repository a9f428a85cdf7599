"""Run one `ipmi_sim` on this machine for each node that can be fenced (docs/adr/0053).

Nothing is stored about the processes. They are found by a mark among their arguments.
"""

import os
import shlex
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import open_private, write_private
from cluster_cli.base.paths import private_directory
from cluster_cli.platforms import CONTROLLER_PACKAGE, install_hint
from cluster_cli.providers.containers import command, host
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.network import LAB_LABEL

PROGRAM = "ipmi_sim"
SWITCH = Path(__file__).with_name("power.sh")
ANSWER_SECONDS = 15  # a controller does not answer while it switches the power
END_SECONDS = 60
PRESENCE_PING = bytes.fromhex("0600ff06000011be80000000")  # IPMI 2.0, section 13.2.3
ENGINE_VARIABLES = ("PATH", "HOME", "XDG_RUNTIME_DIR", "DOCKER_", "CONTAINER")  # the beginnings of their names
# Only sessions with a password are allowed. `fence_ipmilan` uses RMCP+, which ipmi_sim offers only with a GUID.
CONFIGURATION = """name "{node}"
set_working_mc 0x20
startlan 1
  addr {address} {port}
  priv_limit admin
  allowed_auths_callback md5
  allowed_auths_user md5
  allowed_auths_operator md5
  allowed_auths_admin md5
  guid 636c75737465722d6c61622d626d6330
endlan
chassis_control "sh power.sh {mark}"
user 2 true "{user}" "{password}" admin 32 md5
"""
COMMANDS = "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x80 0x1291 0xf02\nmc_enable 0x20\n"


@dataclass(frozen=True)
class Controller:
    """The controller of one node. It listens on `address`, which is this machine's in the lab's network."""

    node: str
    container: str
    address: str
    port: int
    user: str
    password: str = field(repr=False)


def require_program() -> str:
    """Return the path of `ipmi_sim`. Raises ClusterError if it is not installed."""
    if path := host.program_path(PROGRAM):
        return str(path)
    raise ClusterError(
        f"{PROGRAM} is not installed",
        where="this machine",
        why="it emulates the management controllers with which the lab's nodes fence each other",
        hint=f"run `{install_hint(CONTROLLER_PACKAGE)}` or `make setup`",
    )


def run_only(lab: str, engine: Engine, controllers: Mapping[str, Controller], folder: Path) -> list[str]:
    """Make these controllers run, and no others of the lab. Return the nodes whose controller was started.

    A controller that answers, and has the same settings, is left alone. Each has a directory in `folder`.
    """
    running = {node for node, _ in processes(lab).values()}
    for node in running - set(controllers):
        stop(lab, node)
        shutil.rmtree(folder / node, ignore_errors=True)
    started = []
    for node, controller in controllers.items():
        files = files_of(lab, engine, controller)
        if not (node in running and has_files(folder / node, files) and answers(controller)):
            stop(lab, node)
            start(lab, controller, private_directory(folder / node), files)
            started.append(node)
    return started


def stop(lab: str, node: str = "") -> None:
    """End a node's controller, or all of the lab. A switch that is under way is awaited, not interrupted."""
    deadline = time.monotonic() + END_SECONDS
    while found := {pid: name for pid, (of, name) in processes(lab).items() if node in ("", of)}:
        for pid in (pid for pid, name in found.items() if name == PROGRAM):
            with suppress(ProcessLookupError, PermissionError):
                os.kill(pid, signal.SIGKILL)
        if time.monotonic() > deadline:
            raise ClusterError(
                "a management controller of the lab does not end",
                where="this machine",
                why="it may belong to another user",
                hint=f"run `sudo kill {' '.join(map(str, found))}`, and repeat the command",
            )
        time.sleep(0.05)


def mark(lab: str, node: str = "") -> str:
    """Return the argument by which the processes of a controller are found."""
    return f"cluster-lab:{lab}:{node}"


def processes(lab: str) -> dict[int, tuple[str, str]]:
    """Return the node and the program's name of each controller and each running switch, by process ID."""
    found, prefix = {}, mark(lab)
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with suppress(OSError):
            argv = path.read_bytes().decode(errors="replace").split("\0")
            if len(argv) > 2 and argv[1] in ("--state-dir", SWITCH.name) and argv[2].startswith(prefix):
                found[int(path.parent.name)] = (argv[2].removeprefix(prefix), Path(argv[0]).name)
    return found


def files_of(lab: str, engine: Engine, controller: Controller) -> dict[str, str]:
    """Return the files of a controller, by name. They name the only container that it can switch."""
    settings = (
        f'engine() {{ {shlex.join(engine.argv())} "$@" </dev/null 9>&-; }}\n'
        f"container={shlex.quote(controller.container)}\nlab_label={shlex.quote(f'{LAB_LABEL}={lab}')}\n"
    )
    configuration = CONFIGURATION.format(mark=mark(lab, controller.node), **vars(controller))
    return {"lan.conf": configuration, "commands": COMMANDS, "settings": settings, SWITCH.name: SWITCH.read_text()}


def has_files(folder: Path, files: Mapping[str, str]) -> bool:
    """Return whether a directory has these files with these texts."""
    return all((folder / name).is_file() and (folder / name).read_text() == text for name, text in files.items())


def start(lab: str, controller: Controller, folder: Path, files: Mapping[str, str]) -> None:
    """Start a controller in a session of its own, so that it outlives this program. Wait until it answers."""
    for name, text in files.items():
        write_private(folder / name, text)
    argv = [require_program(), "--state-dir", mark(lab, controller.node), "--nopersist", "--nostdio"]
    argv += ["--config-file", "lan.conf", "--command-file", "commands"]
    environment = {name: value for name, value in os.environ.items() if name.startswith(ENGINE_VARIABLES)}
    with open_private(folder / "log", "a") as log:
        streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
        subprocess.run(["setsid", "--fork", *argv], cwd=folder, env=environment, check=False, **streams)  # type: ignore[call-overload]
    if not answers(controller) or controller.node not in {node for node, _ in processes(lab).values()}:
        raise ClusterError(
            "the node's management controller did not start",
            where=controller.node,
            why=command.last_lines((folder / "log").read_text(errors="replace")) or "it does not answer",
            hint=f"see whether another program uses UDP port {controller.port}, then repeat the command",
        )


def answers(controller: Controller) -> bool:
    """Return whether a controller answers a ping. No packet is sent unless the address is this machine's."""
    deadline = time.monotonic() + ANSWER_SECONDS
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        try:
            client.bind((controller.address, 0))
        except OSError:
            return False
        client.settimeout(0.05)
        while time.monotonic() < deadline:
            with suppress(TimeoutError):
                client.sendto(PRESENCE_PING, (controller.address, controller.port))
                return bool(client.recv(64))
    return False
