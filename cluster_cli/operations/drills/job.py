"""Check that a job or a service reports a fault, and that a job succeeds when it is repeated afterwards."""

import time
from collections.abc import Iterator

from cluster_cli.base.attempts import attempts
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.catalogue import Drill

JOB_TIMEOUT_SECONDS = 600.0  # must be shorter than CLEANUP_DELAY_SECONDS, after which the test rows are removed
# A queued unit is inactive, just like a finished one. Only the property Job tells them apart.
STATE_COMMAND = "systemctl show --property=ActiveState,Job {}"
ERRORS_COMMAND = "journalctl --quiet --output=cat --since=-{seconds:.0f}s UNIT={job} EXIT_STATUS=1"
MESSAGES_COMMAND = "journalctl --quiet --output=cat --since=-{seconds:.0f}s --unit={unit}"
MARGIN_SECONDS = 2


def unreported_errors(host: Host, drill: Drill, began: float) -> Iterator[str]:
    """Yield a message for each error that the job or service failed to report since the Unix time `began`."""
    job, seconds = drill.target.job, time.time() - began + MARGIN_SECONDS
    hint = f"see: cluster logs -n {host.name}"
    if drill.fault.fails_job and not ssh.run(host, ERRORS_COMMAND.format(seconds=seconds, job=job)).out.strip():
        yield f"{host.name}: {job} reported no error during the fault; {hint}"
    elif expected := list(drill.fault.logs(host)):
        unit = drill.fault.logged_by or job or drill.target.unit
        logged = ssh.run(host, MESSAGES_COMMAND.format(seconds=seconds, unit=unit)).out
        for text in (text for text in expected if text not in logged):
            yield f"{host.name}: {unit} did not report `{text}` during the fault; {hint}"


def job_problems(host: Host, drill: Drill) -> Iterator[str]:
    """If the drill repeats a job, wait for the job to finish. Yield a message if it fails or times out."""
    if not drill.fault.repeats_job:
        return
    job = drill.target.job
    for _ in attempts(JOB_TIMEOUT_SECONDS, interval=1):
        state = set(ssh.run(host, STATE_COMMAND.format(job)).out.split())
        if state == {"ActiveState=inactive", "Job="}:
            return
        if state == {"ActiveState=failed", "Job="}:
            yield f"{host.name}: {job} failed when it was repeated; see: cluster logs -n {host.name} -s {job}"
            return
    yield f"{host.name}: {job} did not end within {JOB_TIMEOUT_SECONDS:g} s"
