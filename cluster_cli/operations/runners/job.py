"""Carry out a command on a runner: attach to its job or start one, and start another if the runner is lost."""

import shlex
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.runners import payload
from cluster_cli.operations.runners.follow import Follower, JobLostError, Record, Write
from cluster_cli.operations.runners.payload import Command
from cluster_cli.operations.runners.receptor import RefusedError
from cluster_cli.operations.runners.site import Site, reason
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs import lock
from cluster_cli.security.certificates.cluster_certificates import prepare_certificates
from cluster_cli.security.secrets.declared import needed_secrets
from cluster_cli.security.secrets.store import Secrets


def carry_out(workspace: Workspace, command: Command, write: Write) -> int:
    """Run a command on one of the cluster's runners, and return its exit code. `write` prints its output."""
    site = Site.of(workspace)
    if command.only_looks:
        return run_job(site, command, write, None, follows_lost_job=False)
    file = workspace.paths.state / payload.JOB_FILE
    with lock.held(workspace.paths.lock, command.verb, runs_here=False), detach_on_hangup():
        is_lost = False
        if (record := Record.load(file)) and record.runner in site.runners:
            is_same = (record.arguments, record.version) == (command.arguments, payload.version(workspace))
            try:
                if is_same:
                    tell(f"attaching to the job on the runner {record.runner}")
                    return finish(Follower(site, record, file, write))
                collect_other_job(site, record, file)
                site = Site.of(Workspace.open(workspace.paths.topology))  # the job may have edited the topology
            except JobLostError as error:
                report_loss(site, record.runner, error, file, may_repeat=command.is_repeatable or not is_same)
                is_lost = True
        if command.verb == "up":
            create_secrets(site.workspace)
        return run_job(site, command, write, file, follows_lost_job=is_lost)


@contextmanager
def detach_on_hangup() -> Iterator[None]:
    """Let SIGHUP and SIGTERM end this process without interrupting the job. Only Ctrl-C interrupts it."""
    numbers = [number for number in (signal.SIGHUP, signal.SIGTERM) if callable(signal.getsignal(number))]
    handlers = {number: signal.signal(number, signal.SIG_DFL) for number in numbers}
    try:
        yield
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)


def create_secrets(workspace: Workspace) -> None:
    """Create the missing secrets here, so that a lost runner cannot take the only copy with it."""
    secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name)
    secrets.ensure_all({secret.name: secret.generate for secret in needed_secrets(workspace.topology)})
    prepare_certificates(workspace)


def collect_other_job(site: Site, record: Record, file: Path) -> None:
    """Store the changes of another command's job. Raises ClusterError (exit 75) if it is still running."""
    line = shlex.join(["cluster", *record.arguments])
    try:
        with site.connect(record.runner) as connection:
            is_running = connection.is_running(record.unit)
    except (OSError, RefusedError) as error:
        raise JobLostError(reason(error)) from None
    if is_running:
        raise ClusterError(
            "another run is working on this cluster",
            where=f"the runner {record.runner}, `{line}`",
            why="two runs would undo each other's work",
            hint="wait for that run; to attach to it, repeat its command with the topology that it started with",
            code=Exit.LOCKED,
        )
    code = finish(Follower(site, record, file, write=None))
    tell(f"an earlier `{line}` has ended on the runner {record.runner} with exit code {code}")


def run_job(site: Site, command: Command, write: Write, file: Path | None, *, follows_lost_job: bool) -> int:
    """Start a job, and follow it to its end. Each runner is tried once."""
    lost: list[str] = []
    while True:
        runner = site.choose(lost, repair_all=command.verb in ("up", "upgrade"))
        job = payload.collect(site.workspace, command, follows_lost_job=follows_lost_job and bool(file))
        try:
            return finish(Follower(site, submit(site, runner, job, file), file, write))
        except JobLostError as error:
            report_loss(site, runner, error, file, may_repeat=command.is_repeatable)
            lost.append(runner)
            follows_lost_job = True


def submit(site: Site, runner: str, job: payload.Job, file: Path | None) -> Record:
    """Send a job to a runner. Its record is stored first, so that no job can run without one."""
    record = Record(runner, "", job.key, job.command.arguments, payload.version(site.workspace), job.watched)

    def note_unit(unit: str) -> None:
        record.unit = unit
        record.save(file)

    try:
        with site.connect(runner) as connection:
            connection.submit(payload.encode(job), note_unit)
    except RefusedError as error:
        hint = "compare the runner's clock with this machine's, then run: cluster runners setup"
        raise ClusterError(f"the runner {runner} refused the work", why=str(error), hint=hint) from None
    except OSError as error:
        raise JobLostError(reason(error)) from None
    return record


def finish(follower: Follower) -> int:
    """Follow a job to its end, delete it, and return its exit code."""
    code = follower.follow()
    follower.forget()
    return code


def report_loss(site: Site, runner: str, error: JobLostError, file: Path | None, *, may_repeat: bool) -> None:
    """Tell the user of a lost job. Raises ClusterError (exit 4) if its command must not be started again."""
    if may_repeat:
        tell(f"lost the job on the runner {runner}: {error}")
        return
    if all(probe.state == "unreachable" for probe in site.probe_all().values()):
        hint = "the job may still be running; when the runner answers, repeat the command to attach to it"
        raise ClusterError(
            "no runner is reachable", where=runner, why=str(error), hint=hint, code=Exit.UNREACHABLE
        )
    if file:
        file.unlink(missing_ok=True)
    raise ClusterError(
        f"lost the job on the runner {runner}",
        why=str(error),
        hint="the command may have done a part of its work; look at `cluster status` before you repeat it",
        code=Exit.UNREACHABLE,
    )
