"""Runs long tests as parallel processes, each with its own log. scripts/molecule and scripts/e2e use it.

The environment variable JOBS is the number of parallel tests, 3 by default.
Tests can exceed their time limits on a busy machine. So if only one or two
tests fail, the script reruns each failed test alone, and names the tests that
pass on that second attempt.
"""

import os
import re
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
TOOLS = os.environ | {"PATH": f"{ROOT / '.venv' / 'bin'}:{os.environ['PATH']}", "PYTHONUNBUFFERED": "1"}
VERDICT = re.compile(r"(PASSED|FAILED)\b")  # the last line of a log
LAST_LINES = 60  # number of log lines to print for a failed test
NAME_WIDTH = 23
MAX_REPEATED = 2  # if more tests than this fail, no test is repeated
JOBS = int(os.environ.get("JOBS", "3"))

running: dict[str, subprocess.Popen[str]] = {}
started: set[str] = set()
stopping = threading.Event()
taking_a_job = threading.Lock()


@dataclass(frozen=True)
class Job:
    """A long test.

    Attributes:
        name: The name of the test. The job's `run` function must pass this name when it calls `follow`.
        minutes: The approximate duration of the test.
        run: Runs the test, and returns whether it passed.
        end: Stops the test's process, and removes the test's nodes.
        busy: Whether the test keeps a processor busy. Other tests often wait, for example for a failover.
    """

    name: str
    minutes: int
    run: Callable[[], bool]
    end: Callable[[subprocess.Popen[str]], None]
    busy: bool = False


def say(name: str, text: str) -> None:
    """Print a line about a test. The line is written in one piece, so that lines of parallel tests do not mix."""
    print(f"{name:{NAME_WIDTH}} {text}\n", end="", flush=True)


def conclude(name: str, log: Path, passed: bool, details: str) -> None:
    """Print the verdict on a test."""
    verdict = f"{'PASSED' if passed else 'FAILED'} {details}"
    with log.open("a") as file:
        file.write(f"\n{verdict}\n")
    say(name, verdict)


def print_failure(log: Path, reason: str) -> None:
    """Print the reason for a failure and the last lines of its log."""
    lines = log.read_text().splitlines()[-LAST_LINES:]
    print(f"--- {reason}; the end of {log}:", *lines, "---", sep="\n", flush=True)


def follow(
    name: str, argv: list[str], log: Path, on_line: Callable[[str], None], env: Mapping[str, str] = TOOLS
) -> int | None:
    """Run a process, write its output to a log, and call a function for each line.

    Return the exit code of the process, or None after Ctrl-C.
    """
    if stopping.is_set():
        return None
    log.parent.mkdir(parents=True, exist_ok=True)
    first_attempt = log.with_suffix(".first-attempt.log")  # so that scripts/failures shows why a test was rerun
    if name in started:
        log.replace(first_attempt)
    else:
        first_attempt.unlink(missing_ok=True)
    started.add(name)
    process = subprocess.Popen(
        argv,
        cwd=ROOT,
        env=env,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        start_new_session=True,
    )
    running[name] = process
    with log.open("w") as file:
        for line in process.stdout or ():
            file.write(line)
            file.flush()
            on_line(line.rstrip("\n"))
    code = process.wait()
    if stopping.is_set():
        return None
    del running[name]
    return code


def run_all(jobs: Sequence[Job]) -> int:
    """Run jobs in parallel, and return the exit code. On Ctrl-C, stop the running jobs first.

    Each worker takes the longest job of the kind that it prefers.
    """
    for signum in (signal.SIGINT, signal.SIGTERM):
        signal.signal(signum, signal.default_int_handler)
    with ThreadPoolExecutor(JOBS) as pool:
        try:
            return 0 if all_passed(sorted(jobs, key=lambda job: -job.minutes), pool) else 1
        except KeyboardInterrupt:
            stopping.set()
            pool.shutdown(wait=False, cancel_futures=True)
            print("interrupted: removing the nodes", flush=True)
            for job in jobs:
                if process := running.get(job.name):
                    job.end(process)
            return 130


def work_through(pending: list[Job], *, prefer_busy: bool) -> list[Job]:
    """Take jobs from a shared list and run them, until the list is empty. Return the jobs that failed."""
    failed = []
    while not stopping.is_set():
        with taking_a_job:
            if not pending:
                break
            job = next((job for job in pending if job.busy == prefer_busy), pending[0])
            pending.remove(job)
        if not job.run():
            failed.append(job)
    return failed


def all_passed(jobs: Sequence[Job], pool: ThreadPoolExecutor) -> bool:
    """Return whether every job passed, either on the first attempt or when it was rerun alone."""
    start_time, pending = time.monotonic(), list(jobs)
    # One worker prefers busy jobs, so that the processors have work while the other jobs wait.
    workers = [pool.submit(work_through, pending, prefer_busy=number == 0) for number in range(JOBS)]
    failed = [job for worker in workers for job in worker.result()]
    may_rerun = len(failed) <= MAX_REPEATED and len(jobs) > 1
    passed_alone = [job.name for job in failed if may_rerun and pool.submit(job.run).result()]
    if passed_alone:
        print(f"failed in parallel with others, and passed alone: {', '.join(passed_alone)}")
    failures = len(failed) - len(passed_alone)
    print(f"total time: {time.monotonic() - start_time:.0f} s")
    print(f"{len(jobs) - failures} passed, {failures} failed", flush=True)
    return not failures
