"""Check that a job that a drill has killed succeeds when it is repeated."""

from collections.abc import Iterator

from cluster_cli.base.attempts import attempts
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.faults import JOB_KILLED

SECONDS = 600.0  # shorter than the life of the rows of the test clients
STATE = "systemctl show --property=ActiveState,Job {}"  # a unit that waits for its start is inactive, with a job


def job_problems(host: Host, drill: Drill) -> Iterator[str]:
    """Wait for the end of the repeated job, and yield why it did not succeed. Other drills have no job."""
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
