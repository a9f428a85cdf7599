"""Run stages with ansible-runner, and report events. Only this module starts Ansible."""

import json
import os
import shutil
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial, reduce
from pathlib import Path
from typing import Any

from cluster_cli.base.events import Listener, TaskEnded
from cluster_cli.base.files import write_private
from cluster_cli.base.paths import PACKAGE, bundled_path, private_directory, runtime_root
from cluster_cli.nodes import sessions
from cluster_cli.nodes.lock.lease import lease_environment, refuse_expired
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.inventory_file import format_inventory
from cluster_cli.render.stages import STAGES_THAT_MAY_FAIL, Stage
from cluster_cli.runs.ansible_events import Translator, failed_hosts
from cluster_cli.runs.ansible_output import AnsibleOutput
from cluster_cli.runs.ansible_settings import WITHOUT_ARGUMENT_CHECKS, collections, launcher, strategy
from cluster_cli.runs.leftovers import RUN_FOLDER_VARIABLE, SupervisedCommand
from cluster_cli.runs.mitogen_inventory import for_mitogen
from cluster_cli.runs.one_fork import serialize_forks
from cluster_cli.runs.playbook_settings import PlaybookSettings
from cluster_cli.runs.service_effects import CheckModeCorrector
from cluster_cli.runs.stopping import StopController
from cluster_cli.security.secrets.redact import NO_SECRETS, Redactor

FORKS = 25
ONE_INVENTORY_PLUGIN = {"ANSIBLE_INVENTORY_ENABLED": "yaml"}  # also reads JSON; loading more plugins takes time


@dataclass(frozen=True)
class ConvergeResult:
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
        """Whether the run must stop.

        It must stop after an interruption, an Ansible error, or a failure in a stage without `may_fail`.
        """
        fatal = [task for task in self.failures if task.stage not in STAGES_THAT_MAY_FAIL]
        return bool(self.interrupted or self.error or fatal)


def merge_results(first: ConvergeResult, second: ConvergeResult) -> ConvergeResult:
    """Return the combined result of two Ansible processes."""
    return ConvergeResult(
        changed=first.changed + second.changed,
        failures=(*first.failures, *second.failures),
        unreachable=tuple(sorted({*first.unreachable, *second.unreachable})),
        interrupted=first.interrupted or second.interrupted,
        error="\n".join(filter(None, (first.error, second.error))),
    )


def converge(
    inventory: Inventory,
    stages: Sequence[Stage],
    folder: Path,
    emit: Listener,
    *,
    alongside: Sequence[Sequence[Stage]] = (),
    limit: Sequence[str] = (),
    keep_sessions: bool = False,
    check: bool = False,
    debug: bool = False,
    redact: Redactor = NO_SECRETS,
    user_playbook: PlaybookSettings | None = None,
) -> ConvergeResult:
    """Run the stages' playbooks in one Ansible process, and pass events to `emit`.

    Raises ClusterError (exit 75) if the run lost its lock on the nodes.

    Args:
        folder: The run's directory. The inventory is written there and, with `debug`, also Ansible's output.
        alongside: More lists of stages to run at the same time, each in its own process and on its own nodes.
        limit: The nodes to run on. If it is empty, all nodes are used.
        keep_sessions: Whether the sessions to the nodes stay open. If so, Mitogen uses their SSH connections.
            By default, the sessions are closed while Ansible runs.
        check: Whether to use Ansible's check mode, which changes nothing.
        redact: Removes secrets from output and files.
        user_playbook: The settings for a user playbook. Set this only if that playbook is the only stage.
    """
    with sessions.suspended(() if keep_sessions else inventory.hosts), scratch_folder() as data_dir:
        inventory_file = (user_playbook.inventory_folder(data_dir) if user_playbook else folder) / "inventory.json"
        if strategy() and not user_playbook:
            with_roles = {host.name for host in inventory.hosts if host.groups}
            inventory = for_mitogen(inventory, connected=with_roles if keep_sessions else ())
        write_private(inventory_file, format_inventory(inventory))
        stopper = StopController(data_dir / "stop", emit)
        run_variables = {RUN_FOLDER_VARIABLE: str(folder), **lease_environment(folder)}
        run_stages = partial(
            run_ansible,
            inventory_file=inventory_file,
            stopper=stopper,
            limit=limit,
            check=check,
            variables=ansible_environment(stopper.stop_file, user_playbook) | run_variables,
        )
        processes = [stages, *alongside]
        playbook_stage = stages[0] if user_playbook else None
        translators = [
            Translator(emit, time.monotonic, redact, playbook_stage, whole_diffs=check)  # type: ignore[arg-type]
            for _ in processes
        ]
        stopper.stage = lambda: next((translator.name for translator in translators if translator.name), "")

        def run_process(number: int) -> ConvergeResult:
            with AnsibleOutput(folder / "ansible.log" if debug else None, redact) as output:
                process_dir = private_directory(data_dir / str(number))
                return run_stages(process_dir, processes[number], translators[number], output)

        results = stopper.run_all([partial(run_process, number) for number in range(len(processes))])
        refuse_expired(folder)
        return replace(reduce(merge_results, results), interrupted=stopper.signal_count > 0)


def run_ansible(
    data_dir: Path,
    stages: Sequence[Stage],
    translator: Translator,
    output: AnsibleOutput,
    *,
    inventory_file: Path,
    stopper: StopController,
    limit: Sequence[str],
    check: bool,
    variables: Mapping[str, str],
) -> ConvergeResult:
    """Run the stages' playbooks in one ansible-playbook process. Pass its events to `translator` and `output`.

    When this function returns or raises, all of Ansible's processes have exited.

    Args:
        variables: The environment variables. Some of them mark the processes as belonging to this run.
    """
    from ansible_runner.interface import init_runner  # slow to import

    playbook, options = stages[0].file or data_dir / "run.yml", ["--diff", *(["--check"] if check else [])]
    if not stages[0].file:
        imports = [{"import_playbook": str(playbook_path(stage)), "tags": [stage.name]} for stage in stages]
        playbook.write_text(json.dumps(imports))
        options.append(WITHOUT_ARGUMENT_CHECKS)

    supervised = SupervisedCommand(data_dir / "supervisor.pid")
    correct_check_mode = CheckModeCorrector()

    def handle_event(raw: dict[str, Any]) -> bool:
        output(raw)
        translator(correct_check_mode(raw) if check else raw)
        return False  # tells ansible-runner not to store the event; the journal already has the events

    def cancelled() -> bool:
        if stopper.must_stop_now:
            supervised.stop()
        return False  # on True, ansible-runner would kill only a process group, and miss Ansible's workers

    runner = init_runner(
        private_data_dir=str(data_dir),
        playbook=str(playbook),
        inventory=str(inventory_file),
        limit=",".join(limit) or None,
        cmdline=" ".join(options),
        envvars=dict(variables),
        settings={"pexpect_timeout": 1, "pexpect_use_poll": True, "suppress_output_file": True},
        event_handler=handle_event,
        cancel_callback=cancelled,
        quiet=True,
    )
    runner.config.command = supervised.command([*([] if stages[0].file else launcher()), *runner.config.command])
    serialize_forks()
    with supervised:
        runner.run()
    translator.end()
    return build_result(translator, runner, stopper, output)


def playbook_path(stage: Stage) -> Path:
    """Return the path of a stage's playbook."""
    return bundled_path("playbooks") / stage.playbook


def ansible_environment(stop_file: Path, user_playbook: PlaybookSettings | None = None) -> dict[str, str]:
    """Return the environment variables for Ansible. They contain no secrets.

    Host key checking is enabled explicitly, because ansible-runner disables it by default.

    Args:
        user_playbook: The settings for a user playbook, or None for the built-in stages.
    """
    return {
        "ANSIBLE_CONFIG": str(bundled_path("ansible.cfg")),
        "ANSIBLE_ROLES_PATH": str(bundled_path("roles")),
        "ANSIBLE_HOST_KEY_CHECKING": "True",
        "ANSIBLE_FORKS": str(FORKS),
        "ANSIBLE_INJECT_INVOCATION": "True",  # service_effects.py reads the arguments of modules
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_NO_TARGET_SYSLOG": "True",
        "CLUSTER_STOP_FILE": str(stop_file),
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ.get('PATH', os.defpath)}",
        "PYTHONPATH": str(PACKAGE.parent),
        **(user_playbook.environment() if user_playbook else strategy() | collections() | ONE_INVENTORY_PLUGIN),
    }


def build_result(
    translator: Translator, finished_runner: Any, stopper: StopController, output: AnsibleOutput
) -> ConvergeResult:
    """Return the result of the run, from Ansible's statistics if there are any."""
    failed_nodes = failed_hosts(translator.stats)
    last_failures = {task.node: task for task in translator.failures}
    failures = tuple(
        task for task in last_failures.values() if task.status == "failed" and task.node in failed_nodes
    )
    unreachable = tuple(sorted(translator.stats.get("dark") or ()))
    interrupted = stopper.signal_count > 0
    is_unexplained = finished_runner.rc != 0 and not failed_nodes and not interrupted
    return ConvergeResult(
        changed=sum((translator.stats.get("changed") or {}).values()),
        failures=failures,
        unreachable=unreachable,
        interrupted=interrupted,
        error=output.last() if is_unexplained else "",
    )


@contextmanager
def scratch_folder() -> Iterator[Path]:
    """Yield a private temporary directory for ansible-runner. First delete the directories of killed runs."""
    root = private_directory(runtime_root() / "runner")
    for old in root.iterdir():
        if not Path(f"/proc/{old.name.split('-')[0]}").exists():
            shutil.rmtree(old, ignore_errors=True)
    data_dir = Path(tempfile.mkdtemp(prefix=f"{os.getpid()}-", dir=root))
    try:
        yield data_dir
    finally:
        shutil.rmtree(data_dir, ignore_errors=True)
