"""Runs long tests as parallel processes, each with its own log. scripts/molecule and scripts/e2e use it.

The environment variable JOBS is the number of parallel tests, 2 by default.
If both scripts run at the same time, they share this limit.
Tests can exceed their time limits on a busy machine. So if only one or two
tests fail, the script reruns each of them alone, and reports those that pass.
"""

import fcntl
import os
import re
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
TOOLS = os.environ | {"PATH": f"{ROOT / '.venv' / 'bin'}:{os.environ['PATH']}", "PYTHONUNBUFFERED": "1"}
VERDICT = re.compile(r"(PASSED|FAILED)\b")  # the last line of a log
LAST_LINES = 60  # of the log of a failed test
NAME_WIDTH = 18
MAX_REPEATED = 2  # with more failures, no test is repeated
JOBS = int(os.environ.get("JOBS", "2"))
PLACES = [ROOT / ".venv" / f"place-{number}" for number in range(JOBS)]  # lock files, one for each parallel test

running: dict[str, subprocess.Popen[str]] = {}
stopping = threading.Event()


def say(name: str, text: str) -> None:
    """Print a line about a test."""
    print(f"{name:{NAME_WIDTH}} {text}", flush=True)


def conclude(name: str, log: Path, passed: bool, details: str) -> None:
    """Print the verdict on a test, and add it to its log for scripts/failures."""
    verdict = f"{'PASSED' if passed else 'FAILED'} {details}"
    with log.open("a") as file:
        file.write(f"\n{verdict}\n")
    say(name, verdict)


def print_failure(log: Path, why: str) -> None:
    """Print a reason and the end of a log."""
    lines = log.read_text().splitlines()[-LAST_LINES:]
    print(f"--- {why}; the end of {log}:", *lines, "---", sep="\n", flush=True)


def follow(
    name: str, argv: list[str], log: Path, on_line: Callable[[str], None], env: Mapping[str, str] = TOOLS
) -> int | None:
    """Run a process, write its output to a log, and call a function for each line.

    Return its exit code, or None after Ctrl-C.
    """
    if stopping.is_set():
        return None
    log.parent.mkdir(parents=True, exist_ok=True)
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


def stop_on_interrupt(end: Callable[[str, subprocess.Popen[str]], None]) -> None:
    """On Ctrl-C, call a function for each running process, and exit."""

    def stop(_signal: int, _frame: object) -> None:
        stopping.set()
        print("interrupted: removing the nodes", flush=True)
        for name, process in list(running.items()):
            end(name, process)
        os._exit(130)

    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, stop)


@contextmanager
def one_place() -> Iterator[None]:
    """Wait until one of the lock files in PLACES is free, and lock it."""
    while True:
        for path in PLACES:
            with path.open("w") as place:
                try:
                    fcntl.flock(place, fcntl.LOCK_EX | fcntl.LOCK_NB)
                except BlockingIOError:
                    continue
                yield
                return
        time.sleep(0.5)


@contextmanager
def all_places() -> Iterator[None]:
    """Lock all files in PLACES, for tests that must not run in parallel with others."""
    with ExitStack() as held:
        for path in PLACES:
            fcntl.flock(held.enter_context(path.open("w")), fcntl.LOCK_EX)
        yield


def all_passed(names: Iterable[str], run: Callable[[str], bool]) -> bool:
    """Run tests in parallel. Return whether every test passed, either at once or when it was rerun."""
    began = time.monotonic()

    def run_in_parallel(name: str) -> bool:
        with one_place():
            return run(name)

    def run_alone(name: str) -> bool:
        with all_places():
            return run(name)

    with ThreadPoolExecutor(JOBS) as pool:
        parallel = list(names)
        passed = dict(zip(parallel, pool.map(run_in_parallel, parallel), strict=True))
    failed = [name for name in parallel if not passed[name]]
    repeats = len(failed) <= MAX_REPEATED and len(parallel) > 1
    passed_alone = [name for name in failed if repeats and run_alone(name)]
    if passed_alone:
        print(f"failed in parallel with others, and passed alone: {', '.join(passed_alone)}")
    count = sum(passed.values()) + len(passed_alone)
    print(f"total time: {time.monotonic() - began:.0f} s")
    print(f"{count} passed, {len(passed) - count} failed", flush=True)
    return count == len(passed)
