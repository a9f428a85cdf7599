"""Run one group as a process with its own log, and judge the outcome."""

import os
import re
import signal
import subprocess
import threading
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from tests.paths import ROOT
from tests.runner.group import Group

LOGS = ROOT / ".test-logs"
SOME_PASSED = re.compile(r"\b[1-9]\d* passed\b")
CLEANUP_SECONDS = 180  # for an interrupted group to remove its lab

Verdict = Literal["passed", "flaky", "failed", "skipped", "interrupted"]


@dataclass(frozen=True)
class Outcome:
    """The outcome of a group.

    Attributes:
        verdict: "flaky" means that the group passed at the second try, and "skipped" that none of its tests ran.
        failure: The log of the try that failed; empty if none did.
    """

    group: Group
    verdict: Verdict
    seconds: int
    failure: str = ""


def log_of(group: Group) -> Path:
    return LOGS / f"{group.name}.log"


def run_group(group: Group, env: Mapping[str, str], stop: threading.Event, deadline: float) -> Outcome:
    """Run a group. End it if `stop` is set. At the `deadline` of time.monotonic(), end it as a failure."""
    log, began = log_of(group), time.monotonic()
    log.parent.mkdir(parents=True, exist_ok=True)
    group.remove_nodes()
    with log.open("w") as file:
        process = subprocess.Popen(
            group.argv,
            cwd=ROOT,
            env={**os.environ, "PYTHONUNBUFFERED": "1", **env, **group.env},
            stdin=subprocess.DEVNULL,
            stdout=file,
            stderr=file,
            start_new_session=True,
        )
    while process.poll() is None and time.monotonic() < deadline and not stop.wait(0.1):
        pass
    ended_early = process.poll() is None
    if ended_early:
        end(process)
    group.remove_nodes()
    text, seconds = log.read_text(errors="replace"), round(time.monotonic() - began)
    if ended_early and stop.is_set():
        return Outcome(group, "interrupted", seconds)
    if ended_early or process.returncode:
        return Outcome(group, "failed", seconds, text + ("\nthe time was up" if ended_early else ""))
    return Outcome(group, "passed" if SOME_PASSED.search(text) or not group.tests else "skipped", seconds)


def end(process: subprocess.Popen[bytes]) -> None:
    """Interrupt a process group, and wait until it has removed its lab."""
    with suppress(ProcessLookupError, subprocess.TimeoutExpired):
        os.killpg(process.pid, signal.SIGINT)
        process.wait(CLEANUP_SECONDS)
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()
