"""Set up a recorded run, with its lock, directory and journal. Its events also go to the caller."""

import json
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, field
from pathlib import Path
from time import monotonic

from cluster_cli.base.caller import current_caller, tell
from cluster_cli.base.current_user import current_session
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import (
    Detail,
    Event,
    Listener,
    RunEnded,
    RunPlanned,
    RunStarted,
    StageEnded,
    StageStarted,
    Step,
    fan_out,
)
from cluster_cli.base.files import write_private
from cluster_cli.nodes import sessions, ssh
from cluster_cli.nodes.contact import Contact
from cluster_cli.nodes.lock.lease import LEASE_FILE, Lease, control_id
from cluster_cli.nodes.lock.nodes import contact_and_lock, lock_known_nodes
from cluster_cli.render.designs import design_version
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs import identity, lock
from cluster_cli.runs.history import chain, last_runs, rundir
from cluster_cli.runs.history.journal import Journal, read
from cluster_cli.runs.history.timing import estimate_stage_seconds
from cluster_cli.security.secrets.playbook_secrets import vault_values_by_file
from cluster_cli.security.secrets.redact import NO_SECRETS, Redactor
from cluster_cli.security.secrets.store import Secrets

KEEP_DAYS, KEEP_RUNS = 90, 20
CONTACT_STAGE = "contact"  # the stage in which a run contacts and locks the nodes
READ_ONLY_VERBS = ("plan", "verify")  # these commands check that the nodes are not locked, but do not lock them


@dataclass
class Run:
    """An active run.

    Attributes:
        listener: Receives the events.
        head: The history record of this run's start.
        lease: The locks that the run holds on the nodes.
        any_secrets: Whether the run may go on if the nodes belong to other secrets.
        redact: Removes secrets from output.
        code: The exit code. The command sets it before the run ends.
        summary: Additional data for the RunEnded event. The command sets it before the run ends.
    """

    workspace: Workspace
    folder: rundir.RunDir
    listener: Listener
    head: chain.Head
    lease: Lease
    any_secrets: bool = False
    redact: Redactor = NO_SECRETS
    code: Exit = Exit.OK
    summary: dict[str, object] = field(default_factory=dict)

    def emit(self, event: Event) -> None:
        """Remove secrets from an event, and pass the event to the listeners."""
        self.listener(self.redact.clean_event(event))

    def load_secrets(self) -> None:
        """Load the secrets that must not appear in output. Raises ClusterError if they cannot be read."""
        paths = self.workspace.paths
        vaulted = vault_values_by_file(self.workspace.topology, paths)
        self.redact = Redactor({**vaulted, **Secrets.open(paths.secrets, paths.name).values_to_redact()})

    @contextmanager
    def stage(self, name: str, title: str) -> Iterator[None]:
        """Report the start, duration and failure of a stage that does not use Ansible.

        Raises ClusterError (exit 75) if the run has lost its lock on the nodes.
        """
        self.lease.check()
        started_at = monotonic()
        self.emit(StageStarted(name, title))
        failed = 1
        try:
            yield
            failed = 0
        finally:
            self.emit(StageEnded(name, round(monotonic() - started_at, 3), 0, failed, 0))

    def contact_nodes(self) -> dict[str, Contact]:
        """Contact the nodes and lock them.

        Raises ClusterError if another run holds a lock (exit 75), or a node belongs to other secrets (exit 2).
        """
        found = contact_and_lock(
            self.workspace, self.lease, self.lock_request, str(self.head), self.report_waiting
        )
        self.check_identities()
        return found

    def lock_nodes(self) -> None:
        """Lock the nodes for a run that has no `contact` stage. Raises the same errors as `contact_nodes`."""
        lock_known_nodes(self.workspace, self.lease, self.lock_request, self.report_waiting)
        self.check_identities()

    @property
    def identities(self) -> identity.Identities:
        """For each node that has answered, the secrets that it belonged to when the run began."""
        return self.lease.identities

    def check_identities(self) -> None:
        """Raise ClusterError (exit 2) if a node belongs to other secrets."""
        if not self.any_secrets:
            identity.refuse_other_secrets(identity.secrets_of(self.workspace), self.identities)

    @property
    def lock_request(self) -> str:
        """The action for the nodes' locks: "take", or "look" to only check that no other run holds them."""
        return "look" if self.folder.verb in READ_ONLY_VERBS else "take"

    def report_waiting(self, node: str, text: str) -> None:
        """Report what the stage `contact` is waiting for."""
        self.emit(Step(CONTACT_STAGE, text, node, keep=True))

    def unlock_nodes(self) -> None:
        """Release the locks. After an interruption, also close the shared connections."""
        if self.code == Exit.INTERRUPTED:
            sessions.close(self.workspace.inventory.hosts)  # Ctrl-C also terminates the sessions' processes
        for node, commands in self.lease.release().items():
            self.report_waiting(node, f"still stopping `{commands[0]}`")
        sessions.close(self.workspace.inventory.hosts)
        if self.code == Exit.INTERRUPTED:
            ssh.close_all(self.workspace.inventory.hosts)


@contextmanager
def record_run(
    workspace: Workspace,
    verb: str,
    stages: Sequence[str],
    *,
    arguments: Mapping[str, object],
    stage_nodes: Mapping[str, Sequence[str]] | None = None,
    detail: Detail = None,
    any_secrets: bool = False,
    locked: bool = True,
) -> Iterator[Run]:
    """Hold the cluster's lock and record the run until the block ends.

    The nodes are locked in the stage `contact`, or immediately if the run has no such stage. At the end, the
    run's result is stored on the monitoring nodes.

    Raises ClusterError (exit 75) if another run holds the lock. If the block raises an error, the run ends with
    that error's exit code, and the error is raised again.

    Args:
        any_secrets: Whether the run may go on if the nodes belong to other secrets.
        locked: Whether to hold the lock. A run that changes nothing does not need it.
    """
    state = workspace.paths.state
    with lock.held(workspace.paths.lock, verb) if locked else nullcontext(), store_run_afterwards(workspace):
        expected_seconds = estimate_stage_seconds(
            read(run.journal) for run in rundir.newest_first(state) if run.verb == verb
        )
        folder = rundir.create(state, verb)
        facts = lock.owner_info(verb) | {"topology_sha256": workspace.sha256, "args": dict(arguments)}
        write_private(folder.path / "run.json", json.dumps(facts, default=str))
        started_at = monotonic()
        with (
            record_in_history(workspace, verb, folder.name, arguments) as entry,
            Journal(folder.journal) as journal,
        ):
            listen = current_caller().listen
            listen(RunPlanned(expected_seconds, stage_nodes or {}, detail))
            lease = Lease(folder.name, control_id(state), lock.owner_info(verb), folder.path / LEASE_FILE)
            run = Run(workspace, folder, fan_out(journal, listen), entry.head, lease, any_secrets)
            nodes = tuple(workspace.topology.nodes)
            run.emit(RunStarted(folder.name, workspace.topology.name, verb, tuple(stages), nodes))
            try:
                run.load_secrets()
                if locked and CONTACT_STAGE not in stages:
                    run.lock_nodes()
                yield run
            except BaseException as error:
                run.code = error.code if isinstance(error, ClusterError) else exit_code_for(error)
                run.redact.clean_error(error)
                raise
            finally:
                try:
                    run.unlock_nodes()
                finally:  # also after another Ctrl-C
                    run.emit(RunEnded(int(run.code), round(monotonic() - started_at, 3), run.summary))
                    entry.code, entry.journal = run.code, folder.journal
        prune_old_runs(state, folder.name)


@contextmanager
def store_run_afterwards(workspace: Workspace) -> Iterator[None]:
    """When the block ends, store the run's result on the monitoring nodes. Tell the user if storing fails."""
    try:
        yield
    finally:
        if not isinstance(sys.exception(), KeyboardInterrupt):  # after Ctrl-C, storing is left to the next run
            for node, reason in last_runs.store_on_nodes(workspace).items():
                tell(f"{node or 'monitoring'}: this run was not recorded: {reason}")


@contextmanager
def record_command(
    workspace: Workspace,
    verb: str,
    arguments: Mapping[str, object],
    *,
    locked: bool = True,
    uses_secrets: bool = False,
) -> Iterator["HistoryEntry"]:
    """Record in the history who runs a command that has no stages, and how the command ends.

    Args:
        locked: Whether to hold the cluster's lock during the block.
        uses_secrets: Whether the nodes must belong to the secrets, because the command changes or uses them.
    """
    cluster_lock = lock.held(workspace.paths.lock, verb) if locked else nullcontext()
    with cluster_lock, record_in_history(workspace, verb, rundir.new_name(verb), arguments) as entry:
        if uses_secrets:
            identity.confirm_secrets(workspace)
        yield entry


@dataclass
class HistoryEntry:
    """Holds a run's start record in the history, and the data for its end record.

    Attributes:
        head: The start record.
        code: The exit code to write to the end record.
        journal: The journal whose digest is written to the end record.
    """

    head: chain.Head
    code: int = Exit.OK
    journal: Path | None = None


@contextmanager
def record_in_history(
    workspace: Workspace, verb: str, run: str, arguments: Mapping[str, object]
) -> Iterator[HistoryEntry]:
    """Record the start of a run in the history before the block runs, and its end afterwards."""
    path, started_at = chain.history_path(workspace.paths.state), monotonic()
    facts = {
        "run": run,
        "verb": verb,
        "command": current_caller().command,
        **current_session(),
        "topology_sha256": workspace.sha256,
        "args": dict(arguments),
    }
    facts["topology"] = str(workspace.paths.topology)
    if workspace.topology.extends:
        facts["design"] = design_version(workspace.paths.topology)
    entry = HistoryEntry(chain.append_record(path, "started", facts))
    try:
        yield entry
    except BaseException as error:
        entry.code = error.code if isinstance(error, ClusterError) else exit_code_for(error)
        raise
    finally:
        end_record: dict[str, object] = {
            "run": run,
            "code": int(entry.code),
            "seconds": round(monotonic() - started_at, 3),
        }
        if entry.journal:
            end_record["journal_sha256"] = chain.file_digest(entry.journal)
        chain.append_record(path, "ended", end_record)


def prune_old_runs(state: Path, current_run: str) -> None:
    """Delete the directories of old runs, after recording in the history that they were pruned."""
    expired = [
        run for run in rundir.expired_runs(state, days=KEEP_DAYS, keep=KEEP_RUNS) if run.name != current_run
    ]
    if expired:
        chain.append_record(chain.history_path(state), "pruned", {"runs": [run.name for run in expired]})
        rundir.remove(expired)


def exit_code_for(error: BaseException) -> Exit:
    """Return the exit code for an exception that ended a run."""
    return Exit.INTERRUPTED if isinstance(error, KeyboardInterrupt) else Exit.FAILED
