"""After a drill has killed a job, check that the job succeeds when it is repeated."""

from collections.abc import Iterator

from cluster_cli.base.attempts import attempts
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.faults import JOB_KILLED

SECONDS = 600.0  # shorter than LATER_SECONDS in undo.py, the time after which the test rows are removed
STATE = "systemctl show --property=ActiveState,Job {}"  # a queued unit is inactive too, but has a systemd job


def job_problems(host: Host, drill: Drill) -> Iterator[str]:
    """Wait for the repeated job to end, and yield why it failed. Do nothing if the drill killed no job."""
    if drill.fault.name != JOB_KILLED:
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
