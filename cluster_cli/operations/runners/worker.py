"""Stand in for the control machine in a runner's sandbox: report events and changes, and wait for answers."""

import json
import os
import shlex
import signal
import time
from dataclasses import asdict
from pathlib import Path
from threading import RLock, Thread

from cluster_cli.base import events
from cluster_cli.base.caller import Caller, Question
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes.lock.lease import LEASE_SECONDS
from cluster_cli.nodes.lock.nodes import refuse_busy
from cluster_cli.operations.runners import frames
from cluster_cli.operations.runners.changes import Watch
from cluster_cli.operations.runners.payload import Job, unpack
from cluster_cli.operations.runners.sandbox import MESSAGES
from cluster_cli.render.workspace import Workspace

ALIVE_SECONDS = 5
ANSWER_SECONDS = 900  # an unanswered question must not keep the nodes locked
POLL_SECONDS = 0.2
ABANDONED_SECONDS = 180  # a job that only looks, such as `status --watch`, ends if nobody follows it for so long
STOP, FOLLOWED = "stop", "followed"  # names of messages; an answer is named by the number of its question
MILESTONES = (events.RunStarted, events.StageStarted, events.StageEnded, events.NodeStep, events.TopologyEdited)


class Worker:
    """The job's end of the connection to the control machine. It writes frames to a file descriptor."""

    def __init__(self, job: Job, descriptor: int) -> None:
        self.job, self.descriptor = job, descriptor
        self.caller = Caller(self.listen, self.ask, shlex.join(["cluster", *job.command.arguments]))
        self.code = int(Exit.INTERRUPTED)
        self.questions = 0
        self.lock = RLock()
        os.register_at_fork(after_in_child=self._renew_lock)

    def start(self) -> None:
        """Unpack the job's files, and start to send signs of life."""
        signal.signal(signal.SIGINT, signal.default_int_handler)
        Thread(target=self._keep_in_touch, daemon=True).start()
        self.watch = Watch(unpack(self.job), self.job.watched)

    def send(self, kind: str, **fields: object) -> None:
        """Write a frame."""
        data = frames.encode(kind, **fields)
        with self.lock:
            while data:
                data = data[os.write(self.descriptor, data) :]

    def listen(self, event: events.OperationEvent) -> None:
        """Report an event, and at a milestone also the changes so far."""
        if isinstance(event, MILESTONES):
            self._send_changes(with_runs=isinstance(event, events.RunStarted))
        self.send("event", **frames.event_fields(event))

    def ask(self, question: Question) -> str | None:
        """Return the answer of the control machine, or None if none comes in time."""
        self.questions += 1
        self.send("question", number=self.questions, fields=asdict(question))
        message, deadline = self._message(str(self.questions)), time.monotonic() + ANSWER_SECONDS
        while not message.exists() and time.monotonic() < deadline:
            time.sleep(POLL_SECONDS)
        answer: str | None = json.loads(message.read_text()) if message.exists() else None
        message.unlink(missing_ok=True)
        return answer

    def wait_for_locks(self) -> None:
        """After a lost job, wait until its locks have expired. If it still renews them, the command will fail."""
        deadline, has_told = time.monotonic() + LEASE_SECONDS + ALIVE_SECONDS, False
        while self.job.follows_lost_job and time.monotonic() < deadline and self._is_locked():
            if not has_told:
                self.listen(events.Notice(f"waiting up to {LEASE_SECONDS} s for the lost job's locks to expire"))
            has_told = True
            time.sleep(2)

    def finish(self) -> None:
        """Report the remaining changes and the exit code."""
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        self._send_changes(with_runs=True)
        self.send("end", code=self.code)

    def _is_locked(self) -> bool:
        try:
            refuse_busy(Workspace.open(self.job.topology))
        except ClusterError as error:
            return error.code == Exit.LOCKED
        return False

    def _send_changes(self, *, with_runs: bool) -> None:
        with self.lock:
            for change in self.watch.changes(with_runs=with_runs):
                self.send("change", change=change)

    def _message(self, name: str) -> Path:
        return Path(MESSAGES, f"{self.job.key}.{name}")

    def _take(self, name: str) -> bool:
        """Return whether a message has come, and delete it."""
        if has_come := self._message(name).exists():
            self._message(name).unlink()
        return has_come

    def _keep_in_touch(self) -> None:
        followed_at = time.monotonic()
        while True:
            self.send("alive")
            for _ in range(round(ALIVE_SECONDS / POLL_SECONDS)):
                time.sleep(POLL_SECONDS)
                is_abandoned = self.job.command.only_looks and time.monotonic() > followed_at + ABANDONED_SECONDS
                if self._take(FOLLOWED):
                    followed_at = time.monotonic()
                elif self._take(STOP) or is_abandoned:
                    followed_at = time.monotonic()
                    os.kill(os.getpid(), signal.SIGINT)

    def _renew_lock(self) -> None:
        self.lock = RLock()  # another thread may have held it during the fork
