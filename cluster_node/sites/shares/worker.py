"""Do the jobs of a share in a thread, because a job can take hours, and the lease must be checked meanwhile."""

import threading
from dataclasses import dataclass

from cluster_node.base.errors import RefusedError
from cluster_node.base.site_permit import clock
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares import jobs
from cluster_node.sites.shares.jobs import Job
from cluster_node.sites.shares.mount import PRIVILEGED, Mount

RETRY_SECONDS = 1.0


@dataclass(frozen=True)
class Result:
    """How a job ended. `error` is empty if it succeeded."""

    job: Job
    seconds: float
    error: str


class Worker:
    """Repeats the wanted job, with a pause in between. A job that is no longer wanted is cancelled.

    Attributes:
        last: The result of the last job that was not cancelled.
        began: When the running job began; None during a pause.
    """

    def __init__(self, pair: SharePair) -> None:
        self.pair, self.mount, self.changed = pair, Mount(pair, PRIVILEGED), threading.Condition()
        self.wanted: Job | None = None
        self.last: Result | None = None
        self.began: float | None = None
        self.is_hurried = False
        threading.Thread(target=self.run, daemon=True).start()

    def want(self, job: Job | None) -> None:
        """Replace the wanted job."""
        with self.changed:
            self.wanted = job
            self.changed.notify()

    def hurry(self) -> None:
        """End the current pause, or skip the next one."""
        with self.changed:
            self.is_hurried = True
            self.changed.notify()

    def error(self, job: Job) -> str:
        """Return why the last job of the same term failed. It is empty once the next attempt makes progress."""
        last, began = self.last, self.began
        is_running = began is not None and clock() - began > jobs.LOCK_SECONDS + jobs.ANSWER_SECONDS
        return last.error if last and last.job.record.term == job.record.term and not is_running else ""

    def run(self) -> None:
        """Do the wanted jobs in an endless loop."""
        while True:
            with self.changed:
                job = self.changed.wait_for(lambda: self.wanted)
            assert job
            self.pause(job, self.attempt(job))

    def attempt(self, job: Job) -> float:
        """Do a job once, and return the seconds until it is due again."""
        self.began = began = clock()
        error = ""
        try:
            with self.mount.opened() as top:
                jobs.carry_out(self.pair, job, top, lambda: self.wanted == job)
        except (OSError, RefusedError) as failure:
            error = str(failure)
        if self.wanted == job:
            self.last = Result(job, clock() - began, error)
        self.began = None
        is_urgent = job.record.moving or not job.source
        return RETRY_SECONDS if is_urgent else self.pair.interval

    def pause(self, job: Job, seconds: float) -> None:
        """Wait, unless another job is wanted."""
        with self.changed:
            self.changed.wait_for(lambda: self.wanted != job or self.is_hurried, seconds)
            self.is_hurried = False
