"""Run a command of `cluster` on several clusters, each in a process of its own.

The processes write to files, not to pipes, so that they finish their runs if this process is killed.
"""

import json
import os
import subprocess
import sys
import tempfile
import time
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import Exit
from cluster_cli.base.paths import private_directory
from cluster_cli.operations.fleet.fleet import Member

PROGRAM = [sys.executable, "-P", "-m", "cluster_cli.commands.main"]
POLL_SECONDS, LOCK_PAUSE_SECONDS, LOCK_SECONDS = 0.05, 5, 3600
KEPT_LOG_SECONDS = 30 * 86400


@dataclass(frozen=True)
class Answer:
    """The exit code and the JSON document of a command, and the file with its messages."""

    code: int
    document: dict[str, Any]
    log: Path

    @property
    def reason(self) -> str:
        """Why the command failed, on one line."""
        if error := self.document.get("error"):
            return ": ".join(filter(None, (error["where"], error["what"], error["why"]))).split("\n")[0]
        lines = self.log.read_text(encoding="utf-8", errors="replace").splitlines()
        errors = (line.removeprefix("error: ") for line in lines if line.startswith("error: "))
        return next(errors, f"it ended with exit code {self.code}")


class Job:
    """A command for one cluster. With `is_change`, its messages are shown, and it waits for the cluster's lock."""

    def __init__(self, member: Member, arguments: Sequence[str], folder: Path, *, is_change: bool) -> None:
        self.member, self.is_change = member, is_change
        self.argv = [*PROGRAM, arguments[0], "-C", str(member.path), "-o", "json", *arguments[1:]]
        handle, name = tempfile.mkstemp(".log", f"{member.name}-{arguments[0]}-", folder)
        os.close(handle)
        self.log, self.output, self.shown = Path(name), Path(name).with_suffix(".json"), 0
        self.retry_at, self.give_up_at = 0.0, 0.0
        self.process = self.start()

    def start(self) -> "subprocess.Popen[bytes]":
        """Start the command. It has no terminal, so it never gets a consent that its arguments do not give."""
        self.shown = 0
        with self.log.open("wb") as log, self.output.open("wb") as output:
            return subprocess.Popen(self.argv, stdin=subprocess.DEVNULL, stdout=output, stderr=log)

    def show_new_lines(self) -> None:
        """Pass on the whole lines that the command has written since the last call."""
        with self.log.open("rb") as log:
            log.seek(self.shown)
            text, newline, _ = log.read().rpartition(b"\n")
        self.shown += len(text + newline)
        tell(*(f"{self.member.name}: {line}" for line in text.decode(errors="replace").splitlines()))

    def poll(self) -> Answer | None:
        """Return the answer, or None if the command has not ended yet."""
        code, now = self.process.poll(), time.monotonic()
        if self.is_change and code == Exit.LOCKED and now < (self.give_up_at or now + 1):
            if not self.give_up_at:
                tell(f"{self.member.name}: waiting for another run on this cluster to end")
                self.give_up_at = now + LOCK_SECONDS
            if self.retry_at and now >= self.retry_at:
                self.process, self.retry_at = self.start(), 0.0
            elif not self.retry_at:
                self.retry_at = now + LOCK_PAUSE_SECONDS
            return None
        # The refusal of a locked cluster has four lines. While it is waited for, they are not shown again.
        if self.is_change and (not self.give_up_at or code is not None or self.log.read_bytes()[:6] != b"error:"):
            self.show_new_lines()
        if code is None:
            return None
        try:
            document = json.loads(self.output.read_text(encoding="utf-8"))
        except ValueError:
            document = {}
        self.output.unlink()
        if not self.log.stat().st_size and document and not self.is_change:
            self.log.unlink()
            return Answer(code, document, Path(os.devnull))
        return Answer(code, document, self.log)


def log_folder(state: Path) -> Path:
    """Return the directory for the commands' messages, after removing old ones."""
    folder = private_directory(state / "logs")
    for file in folder.iterdir():
        if file.stat().st_mtime < time.time() - KEPT_LOG_SECONDS:
            file.unlink(missing_ok=True)
    return folder


def run_jobs(
    members: Sequence[Member],
    arguments: Callable[[Member], Sequence[str]],
    state: Path,
    *,
    at_once: int,
    is_change: bool = False,
) -> Iterator[tuple[Member, Answer]]:
    """Run a command on each cluster, and yield the answers as they arrive."""
    waiting, running, folder = deque(members), list[Job](), log_folder(state)
    try:
        while waiting or running:
            while waiting and len(running) < at_once:
                member = waiting.popleft()
                running.append(Job(member, arguments(member), folder, is_change=is_change))
            time.sleep(POLL_SECONDS)
            for job in running[:]:
                if answer := job.poll():
                    running.remove(job)
                    yield job.member, answer
    except KeyboardInterrupt:  # the terminal has sent it to the commands too, which now release their locks
        for job in running:
            job.process.wait()
        raise
