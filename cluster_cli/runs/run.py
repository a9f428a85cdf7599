"""A recorded run: its lock, directory, journal and progress."""

import json
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, field
from pathlib import Path
from time import monotonic

import click

from cluster_cli.base.current_user import current_session
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Event, Listener, RunEnded, RunStarted, StageEnded, StageStarted, Step, fan_out
from cluster_cli.base.files import write_private
from cluster_cli.nodes import sessions, ssh
from cluster_cli.nodes.contact import Contact
from cluster_cli.nodes.lock.lease import LEASE_FILE, Lease, control_id
from cluster_cli.nodes.lock.nodes import call_and_lock, lock_known
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs import lock
from cluster_cli.runs.history import chain, last_runs, rundir
from cluster_cli.runs.history.journal import Journal, read
from cluster_cli.runs.history.timing import estimate
from cluster_cli.runs.progress import Detail, for_stderr
from cluster_cli.security.secrets.playbook_secrets import vaulted_texts
from cluster_cli.security.secrets.redact import NO_SECRETS, Redactor
from cluster_cli.security.secrets.store import Secrets

KEEP_DAYS, KEEP_RUNS = 90, 20
CONTACT = "contact"  # the stage in which a run contacts and locks the nodes
CHANGES_NOTHING = ("plan", "verify")  # these commands check the nodes' locks, but do not take them


@dataclass
class Run:
    """An active run.

    Attributes:
        listener: Receives the events.
        head: The record in the history that says that this run started.
        lease: The run's lock on the nodes.
        redact: Removes secrets from output.
        code: The exit code. The command sets it before the run ends.
        summary: Further facts for the event RunEnded. The command sets them before the run ends.
    """

    workspace: Workspace
    folder: rundir.RunDir
    listener: Listener
    head: chain.Head
    lease: Lease
    redact: Redactor = NO_SECRETS
    code: Exit = Exit.OK
    summary: dict[str, object] = field(default_factory=dict)

    def emit(self, event: Event) -> None:
        """Pass an event to the listeners, without secrets."""
        self.listener(self.redact.clean_event(event))

    def learn_secrets(self) -> None:
        """Load the secrets that must not appear in output. Raises ClusterError if they cannot be read."""
        paths = self.workspace.paths
        vaulted = vaulted_texts(self.workspace.topology, paths)
        self.redact = Redactor({**vaulted, **Secrets.open(paths.secrets, paths.name).texts()})

    @contextmanager
    def stage(self, name: str, title: str) -> Iterator[None]:
        """Report the start, duration and failure of a stage that does not use Ansible.

        Raises ClusterError (exit 75) if the run has lost its lock on the nodes.
        """
        self.lease.check()
        began = monotonic()
        self.emit(StageStarted(name, title))
        failed = 1
        try:
            yield
            failed = 0
        finally:
            self.emit(StageEnded(name, round(monotonic() - began, 3), 0, failed, 0))

    def call_nodes(self) -> dict[str, Contact]:
        """Make first contact and lock the nodes. Raises ClusterError (exit 75) if another run holds a lock."""
        return call_and_lock(self.workspace, self.lease, self.lock_request, str(self.head), self.tell)

    def lock_nodes(self) -> None:
        """Lock the nodes without first contact. Raises ClusterError (exit 75) if another run holds a lock."""
        lock_known(self.workspace, self.lease, self.lock_request, self.tell)

    @property
    def lock_request(self) -> str:
        """The action for the nodes' locks: "take", or "look" to only check that no other run holds them."""
        return "look" if self.folder.verb in CHANGES_NOTHING else "take"

    def tell(self, node: str, text: str) -> None:
        """Report what the stage `contact` is waiting for."""
        self.emit(Step(CONTACT, text, node, keep=True))

    def unlock_nodes(self) -> None:
        """Release the locks. After an interruption, also close the shared connections."""
        if self.code == Exit.INTERRUPTED:
            sessions.close(self.workspace.inventory.hosts)  # Ctrl-C also ends their processes
        for node, commands in self.lease.release().items():
            self.tell(node, f"still stopping `{commands[0]}`")
        sessions.close(self.workspace.inventory.hosts)
        if self.code == Exit.INTERRUPTED:
            ssh.close_all(self.workspace.inventory.hosts)


@contextmanager
def recorded(
    workspace: Workspace,
    verb: str,
    stages: Sequence[str],
    *,
    arguments: Mapping[str, object],
    stage_nodes: Mapping[str, Sequence[str]] | None = None,
    plain: bool = False,
    detail: Detail = None,
    unsealed: bool = False,
    locked: bool = True,
) -> Iterator[Run]:
    """Hold the cluster's lock and record the run until the block ends.

    The nodes are locked in the stage `contact`, or at once if the run has no such stage. At the end, the run is
    stored on the monitoring nodes.

    Raises ClusterError (exit 75) if another run holds the lock. An error in the block ends the run with its exit
    code, and is raised again.

    Args:
        unsealed: Whether the run needs no secrets. They are then not read, so their key is not required.
        locked: Whether to hold the lock. A run that changes nothing does not need it.
    """
    state = workspace.paths.state
    with lock.held(workspace.paths.lock, verb) if locked else nullcontext(), stored_on_nodes(workspace):
        expected = estimate(read(run.journal) for run in rundir.newest_first(state) if run.verb == verb)
        folder = rundir.create(state, verb)
        facts = lock.owner(verb) | {"topology_sha256": workspace.sha256, "args": dict(arguments)}
        write_private(folder.path / "run.json", json.dumps(facts, default=str))
        began = monotonic()
        with (
            recorded_in_history(workspace, verb, folder.name, arguments) as link,
            Journal(folder.journal) as journal,
            for_stderr(expected, stage_nodes or {}, plain, detail) as progress,
        ):
            lease = Lease(folder.name, control_id(state), lock.owner(verb), folder.path / LEASE_FILE)
            run = Run(workspace, folder, fan_out(journal, progress), link.head, lease)
            nodes = tuple(workspace.topology.nodes)
            run.emit(RunStarted(folder.name, workspace.topology.name, verb, tuple(stages), nodes))
            try:
                if not unsealed:
                    run.learn_secrets()
                if locked and CONTACT not in stages:
                    run.lock_nodes()
                yield run
            except BaseException as error:
                run.code = error.code if isinstance(error, ClusterError) else ending_of(error)
                run.redact.clean_error(error)
                raise
            finally:
                try:
                    run.unlock_nodes()
                finally:  # also after another Ctrl-C
                    run.emit(RunEnded(int(run.code), round(monotonic() - began, 3), run.summary))
                    link.code, link.journal = run.code, folder.journal
        prune(state, folder.name)


@contextmanager
def stored_on_nodes(workspace: Workspace) -> Iterator[None]:
    """When the block ends, store the run on the monitoring nodes, whatever its result. Print any failure."""
    try:
        yield
    finally:
        if not isinstance(sys.exception(), KeyboardInterrupt):  # after Ctrl-C, leave the storing to the next run
            for node, why in last_runs.store_on_nodes(workspace).items():
                click.echo(f"{node or 'monitoring'}: this run was not recorded: {why}", err=True)


@contextmanager
def noted(
    workspace: Workspace, verb: str, arguments: Mapping[str, object], *, locked: bool = True
) -> Iterator["Link"]:
    """Record in the history who runs a command that has no stages, and how it ends.

    Args:
        locked: Whether to hold the cluster's lock during the block.
    """
    held = lock.held(workspace.paths.lock, verb) if locked else nullcontext()
    with held, recorded_in_history(workspace, verb, rundir.new_name(verb), arguments) as link:
        yield link


@dataclass
class Link:
    """Connects the two records of a run in the history: the one for its start, and the one for its end.

    Attributes:
        head: The record of the start.
        code: The exit code to write to the record of the end.
        journal: The journal whose digest is written to the record of the end.
    """

    head: chain.Head
    code: int = Exit.OK
    journal: Path | None = None


@contextmanager
def recorded_in_history(
    workspace: Workspace, verb: str, run: str, arguments: Mapping[str, object]
) -> Iterator[Link]:
    """Record the start of a run in the history before the block runs, and its end afterwards."""
    path, began = chain.history_path(workspace.paths.state), monotonic()
    facts = {
        "run": run,
        "verb": verb,
        **current_session(),
        "topology_sha256": workspace.sha256,
        "args": dict(arguments),
    }
    facts["topology"] = str(workspace.paths.topology)
    link = Link(chain.add(path, "started", facts))
    try:
        yield link
    except BaseException as error:
        link.code = error.code if isinstance(error, ClusterError) else ending_of(error)
        raise
    finally:
        ending: dict[str, object] = {"run": run, "code": int(link.code), "seconds": round(monotonic() - began, 3)}
        if link.journal:
            ending["journal_sha256"] = chain.digest_of(link.journal)
        chain.add(path, "ended", ending)


def prune(state: Path, running: str) -> None:
    """Delete the directories of old runs, after recording in the history that they were pruned."""
    old = [run for run in rundir.outdated(state, days=KEEP_DAYS, keep=KEEP_RUNS) if run.name != running]
    if old:
        chain.add(chain.history_path(state), "pruned", {"runs": [run.name for run in old]})
        rundir.remove(old)


def ending_of(error: BaseException) -> Exit:
    """Return the exit code for an exception that ended a run."""
    return Exit.INTERRUPTED if isinstance(error, KeyboardInterrupt) else Exit.FAILED
