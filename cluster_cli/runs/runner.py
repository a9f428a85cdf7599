"""Run stages with ansible-runner, and report events. Only this module starts Ansible."""

import json
import os
import shutil
import sys
import tempfile
import time
from collections import deque
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_cli.base.events import Listener, TaskEnded
from cluster_cli.base.files import open_private, write_private
from cluster_cli.base.paths import PACKAGE, private_directory, runtime_root, shipped
from cluster_cli.nodes import sessions
from cluster_cli.nodes.lock.lease import lease_of, refuse_expired
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.inventory_file import text
from cluster_cli.render.stages import MAY_FAIL, Stage
from cluster_cli.runs.ansible_events import Translator, failed_hosts
from cluster_cli.runs.ansible_settings import collections, strategy, with_one_python
from cluster_cli.runs.leftovers import MARK, Supervised
from cluster_cli.runs.playbook_settings import PlaybookSettings
from cluster_cli.runs.service_effects import Expected
from cluster_cli.runs.stopping import Brake
from cluster_cli.security.secrets.redact import NO_SECRETS, Redactor

FORKS = 25
KEPT_LINES = 200
# Ansible checks the variables of each role in a task with the tag `always`. Skip these checks: they are a
# fifth of all tasks, and the variables come from a validated topology. Facts are still gathered, because fact
# gathering has the tags of its play.
WITHOUT_ARGUMENT_CHECKS = "--skip-tags=always"


@dataclass(frozen=True)
class Converged:
    """The result of running stages.

    Attributes:
        failures: The tasks that failed and were not rescued.
    """

    changed: int = 0
    failures: tuple[TaskEnded, ...] = ()
    unreachable: tuple[str, ...] = ()
    interrupted: bool = False
    error: str = ""

    @property
    def failed(self) -> bool:
        """Whether anything failed, apart from unreachable nodes."""
        return bool(self.failures or self.error) and not self.interrupted

    @property
    def stopped(self) -> bool:
        """Whether the run must stop: it was interrupted, or Ansible or a stage without `may_fail` failed."""
        needed = [task for task in self.failures if task.stage not in MAY_FAIL]
        return bool(self.interrupted or self.error or needed)


def converge(
    inventory: Inventory,
    stages: Sequence[Stage],
    folder: Path,
    emit: Listener,
    *,
    limit: Sequence[str] = (),
    untouched: Collection[str] = (),
    check: bool = False,
    debug: bool = False,
    redact: Redactor = NO_SECRETS,
    own: PlaybookSettings | None = None,
) -> Converged:
    """Run the stages' playbooks in one Ansible process, and pass events to `emit`.

    Raises ClusterError (exit 75) if the run lost its lock on the nodes.

    Args:
        folder: The run's directory. It receives the inventory and, with `debug`, Ansible's output.
        limit: The nodes to run on; empty for all.
        untouched: The nodes on which the stages have no tasks. Their sessions stay open.
        check: Whether to use Ansible's check mode, which changes nothing.
        redact: Removes secrets from output and files.
        own: Only if the single stage is a playbook of the user: the settings for that playbook.
    """
    touched = [host for host in inventory.hosts if host.name not in untouched]
    with (
        sessions.suspended(touched),  # Ansible may restart services that the sessions depend on
        scratch() as data,
        Output(folder / "ansible.log" if debug else None, redact) as words,
    ):
        inventory_file = (own.inventory_folder(data) if own else folder) / "inventory.json"
        write_private(inventory_file, text(with_one_python(inventory) if strategy() and not own else inventory))
        brake = Brake(data / "stop", emit)
        translator = Translator(emit, time.monotonic, redact, stages[0] if own else None)  # type: ignore[arg-type]
        brake.stage = lambda: translator.name

        expected = Expected()

        def take(raw: dict[str, Any]) -> bool:
            words(raw)
            translator(expected(raw) if check else raw)
            return False  # ansible-runner keeps no artifacts; the journal has the events

        with brake.handling_signals():
            marks = {MARK: str(folder), **lease_of(folder)}
            variables = environment(brake.stop_file, own) | marks
            done = run_ansible(
                data, inventory_file, stages, take, brake, limit=limit, check=check, variables=variables
            )
        translator.end()
        refuse_expired(folder)
        return outcome(translator, done, brake, words)


class Output:
    """Ansible's output without secrets. The last lines are kept; all is written to a file if one is given."""

    def __init__(self, path: Path | None, redact: Redactor) -> None:
        self._redact = redact
        self._lines: deque[str] = deque(maxlen=KEPT_LINES)
        self._file = open_private(path, "a") if path else None

    def __call__(self, raw: dict[str, Any]) -> None:
        """Take the output of one event of ansible-runner."""
        if said := self._redact(str(raw.get("stdout") or "")):
            self._lines += said.splitlines()
            if self._file:
                self._file.write(said + "\n")

    def last(self) -> str:
        """Return the last lines with "ERROR", or else the last lines, for a failure that no event explains."""
        lines = [line.strip() for line in self._lines if line.strip()]
        errors = [line for line in lines if "ERROR" in line]
        return "\n".join((errors or lines)[-6:]) or "Ansible ended without a message"

    def __enter__(self) -> "Output":
        return self

    def __exit__(self, *_: object) -> None:
        if self._file:
            self._file.close()


def run_ansible(
    data: Path,
    inventory_file: Path,
    stages: Sequence[Stage],
    take: Callable[[dict[str, Any]], bool],
    brake: Brake,
    *,
    limit: Sequence[str],
    check: bool,
    variables: Mapping[str, str],
) -> Any:
    """Run the stages' playbooks with one ansible-playbook. Return ansible-runner's Runner.

    No output is written to disk here. When this function returns or raises, all of Ansible's processes have ended.

    Args:
        take: Receives each event.
        variables: The environment variables. Some of them mark the processes as belonging to this run.
    """
    from ansible_runner.interface import init_runner  # slow to import

    playbook, options = stages[0].file or data / "run.yml", ["--diff", *(["--check"] if check else [])]
    if not stages[0].file:
        imports = [{"import_playbook": str(playbook_of(stage)), "tags": [stage.name]} for stage in stages]
        playbook.write_text(json.dumps(imports))
        options.append(WITHOUT_ARGUMENT_CHECKS)

    supervised = Supervised(data / "supervisor.pid")

    def cancelled() -> bool:
        if brake.at_once:
            supervised.stop()
        return False  # on True, ansible-runner would kill only a process group, and miss Ansible's workers

    runner = init_runner(
        private_data_dir=str(data),
        playbook=str(playbook),
        inventory=str(inventory_file),
        limit=",".join(limit) or None,
        cmdline=" ".join(options),
        envvars=dict(variables),
        settings={"pexpect_timeout": 1, "pexpect_use_poll": True, "suppress_output_file": True},
        event_handler=take,
        cancel_callback=cancelled,
        quiet=True,
    )
    runner.config.command = supervised.command(runner.config.command)
    with supervised:
        runner.run()
    return runner


def playbook_of(stage: Stage) -> Path:
    """Return the path of a stage's playbook."""
    return shipped("playbooks") / stage.playbook


def environment(stop_file: Path, own: PlaybookSettings | None = None) -> dict[str, str]:
    """Return the environment variables for Ansible. They contain no secrets.

    Host key checking is enabled explicitly, because ansible-runner disables it by default.

    Args:
        own: Only for a playbook of the user: its settings.
    """
    return {
        "ANSIBLE_CONFIG": str(shipped("ansible.cfg")),
        "ANSIBLE_ROLES_PATH": str(shipped("roles")),
        "ANSIBLE_HOST_KEY_CHECKING": "True",
        "ANSIBLE_FORKS": str(FORKS),
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_NO_TARGET_SYSLOG": "True",
        "CLUSTER_STOP_FILE": str(stop_file),
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ.get('PATH', os.defpath)}",
        "PYTHONPATH": str(PACKAGE.parent),
        **(own.environment() if own else {**strategy(), **collections()}),
    }


def outcome(translator: Translator, done: Any, brake: Brake, words: Output) -> Converged:
    """Return the result of the run, from Ansible's statistics if there are any."""
    bad = failed_hosts(translator.stats)
    last = {task.node: task for task in translator.failures}
    failures = tuple(task for task in last.values() if task.status == "failed" and task.node in bad)
    dark = tuple(sorted(translator.stats.get("dark") or ()))
    interrupted = brake.presses > 0
    silent = done.rc != 0 and not bad and not interrupted
    return Converged(
        changed=sum((translator.stats.get("changed") or {}).values()),
        failures=failures,
        unreachable=dark,
        interrupted=interrupted,
        error=words.last() if silent else "",
    )


@contextmanager
def scratch() -> Iterator[Path]:
    """Create a private directory for ansible-runner, deleted afterwards. Delete those of killed runs, too."""
    root = private_directory(runtime_root() / "runner")
    for old in root.iterdir():
        if not Path(f"/proc/{old.name.split('-')[0]}").exists():
            shutil.rmtree(old, ignore_errors=True)
    data = Path(tempfile.mkdtemp(prefix=f"{os.getpid()}-", dir=root))
    try:
        yield data
    finally:
        shutil.rmtree(data, ignore_errors=True)
