"""Run a share's jobs in a thread. A job can take hours, and the service must keep checking the site meanwhile."""

import threading
from dataclasses import dataclass

from cluster_node.base.errors import RefusedError
from cluster_node.base.site_permit import seconds_since_boot
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares import jobs
from cluster_node.sites.shares.jobs import Job
from cluster_node.sites.shares.mount import PRIVILEGED_OPTION, Mount

RETRY_SECONDS = 1.0


@dataclass(frozen=True)
class Result:
    """The result of a job. `error` is empty if the job succeeded."""

    job: Job
    seconds: float
    error: str


class Worker:
    """Repeats the job that `want` has set, with a pause between runs. A job is cancelled when it is replaced.

    Attributes:
        last: The result of the last job that was not cancelled.
        started_at: When the running job started. It is None during a pause.
    """

    def __init__(self, pair: SharePair) -> None:
        self.pair, self.mount, self.changed = pair, Mount(pair, PRIVILEGED_OPTION), threading.Condition()
        self.wanted: Job | None = None
        self.last: Result | None = None
        self.started_at: float | None = None
        self.is_hurried = False
        threading.Thread(target=self.run, daemon=True).start()

    def want(self, job: Job | None) -> None:
        """Set the job to repeat. With None, no job runs."""
        with self.changed:
            self.wanted = job
            self.changed.notify()

    def hurry(self) -> None:
        """End the current pause, or skip the next one."""
        with self.changed:
            self.is_hurried = True
            self.changed.notify()

    def error(self, job: Job) -> str:
        """Return why the last job failed, or "" if it succeeded or its record had another term than `job.record`.

        Also return "" if the current attempt has already run for longer than the lock and reply timeouts together.
        Such an attempt must be making progress, so the last error no longer applies.
        """
        last, started_at = self.last, self.started_at
        is_running = (
            started_at is not None and seconds_since_boot() - started_at > jobs.LOCK_SECONDS + jobs.REPLY_SECONDS
        )
        return last.error if last and last.job.record.term == job.record.term and not is_running else ""

    def run(self) -> None:
        """Run the wanted job in an endless loop."""
        while True:
            with self.changed:
                job = self.changed.wait_for(lambda: self.wanted)
            assert job
            self.pause(job, self.run_once(job))

    def run_once(self, job: Job) -> float:
        """Run a job once, and return the number of seconds until it is due again."""
        self.started_at = started_at = seconds_since_boot()
        error = ""
        try:
            with self.mount.open_root() as root_fd:
                jobs.run_job(self.pair, job, root_fd, lambda: self.wanted == job)
        except (OSError, RefusedError) as failure:
            error = str(failure)
        if self.wanted == job:
            self.last = Result(job, seconds_since_boot() - started_at, error)
        self.started_at = None
        is_urgent = job.record.moving or not job.source
        return RETRY_SECONDS if is_urgent else self.pair.interval

    def pause(self, job: Job, seconds: float) -> None:
        """Wait for `seconds`, or until the job is replaced or `hurry` is called."""
        with self.changed:
            self.changed.wait_for(lambda: self.wanted != job or self.is_hurried, seconds)
            self.is_hurried = False
