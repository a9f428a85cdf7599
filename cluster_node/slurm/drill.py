"""The test client of Slurm in `cluster drill`."""

from collections.abc import Sequence
from contextlib import suppress

from cluster_node.base.errors import RefusedError
from cluster_node.drill.entries import Store
from cluster_node.slurm.tools import call

PREFIX, WRITE_SECONDS = "cluster-drill-", 5.0
JOB = ("--requeue", "--mem=32", "--time=1", "--chdir=/", "--output=/dev/null", "--wrap=true")
ALIVE = "--states=PENDING,CONFIGURING,RUNNING,COMPLETING,COMPLETED,REQUEUED"


class Entries(Store):
    """Jobs that do nothing. A job counts while it waits or runs, and when it has ended well."""

    writers, pause, back_off = 1, 1.0, 0.0

    def write(self, number: int) -> None:
        """Submit a job."""
        call("sbatch", f"--job-name={PREFIX}{self.settings['mark']}-{number}", *JOB, seconds=WRITE_SECONDS)

    def read(self, _numbers: Sequence[int]) -> list[int]:
        """Return the jobs in the queue, and the completed ones in the accounting."""
        names = call("squeue", "--all", "--me", "--noheader", ALIVE, "--format=%j").split()
        with suppress(RefusedError):  # the controller itself remembers a job for five minutes
            times = ("--starttime=now-1days", "--endtime=now")
            names += call("sacct", "-nPX", "--state=COMPLETED", *times, "--format=JobName").split()
        own = f"{PREFIX}{self.settings['mark']}-"
        return [int(name.removeprefix(own)) for name in names if name.startswith(own)]

    def remove(self, _numbers: Sequence[int]) -> None:
        """Cancel the jobs of all drills."""
        rows = call("squeue", "--all", "--me", "--noheader", "--format=%i %j").splitlines()
        if jobs := [row.split()[0] for row in rows if row.partition(" ")[2].startswith(PREFIX)]:
            call("scancel", "--quiet", *jobs)
