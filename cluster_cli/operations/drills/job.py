"""Check that a job or a service reports a fault, and that a job succeeds when it is repeated afterwards."""

import time
from collections.abc import Iterator

from cluster_cli.base.attempts import attempts
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.catalogue import Drill

SECONDS = 600.0  # shorter than LATER_SECONDS in undo.py, the time after which the test rows are removed
STATE = "systemctl show --property=ActiveState,Job {}"  # a queued unit is inactive too, but has a systemd job
ERRORS = "journalctl --quiet --output=cat --since=-{seconds:.0f}s UNIT={job} EXIT_STATUS=1"
MESSAGES = "journalctl --quiet --output=cat --since=-{seconds:.0f}s --unit={unit}"
SPARE_SECONDS = 2


def unnoticed_fault(host: Host, drill: Drill, began: float) -> Iterator[str]:
    """Yield a reason if the job or the service had to report an error since the Unix time `began`, but did not."""
    job, seconds = drill.target.job, time.time() - began + SPARE_SECONDS
    hint = f"see: cluster logs -n {host.name}"
    if drill.fault.fails_job and not ssh.run(host, ERRORS.format(seconds=seconds, job=job)).out.strip():
        yield f"{host.name}: {job} reported no error during the fault; {hint}"
    elif expected := list(drill.fault.logs(host)):
        unit = drill.fault.logged_by or job or drill.target.unit
        logged = ssh.run(host, MESSAGES.format(seconds=seconds, unit=unit)).out
        for text in (text for text in expected if text not in logged):
            yield f"{host.name}: {unit} did not report `{text}` during the fault; {hint}"


def job_problems(host: Host, drill: Drill) -> Iterator[str]:
    """Wait for the repeated job to end, and yield why it failed. Do nothing if the drill repeats no job."""
    if not drill.fault.repeats_job:
        return
    job = drill.target.job
    for _ in attempts(SECONDS, every=1):
        state = set(ssh.run(host, STATE.format(job)).out.split())
        if state == {"ActiveState=inactive", "Job="}:
            return
        if state == {"ActiveState=failed", "Job="}:
            yield f"{host.name}: {job} failed when it was repeated; see: cluster logs -n {host.name} -s {job}"
            return
    yield f"{host.name}: {job} did not end within {SECONDS:g} s"
