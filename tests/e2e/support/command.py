"""Helpers that run the `cluster` command as a separate process."""

import json
import os
import signal
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests import fork_server
from tests.fork_server import CLUSTER

from .lean import DRILL

CHECKOUT = Path(__file__).resolve().parents[3]
MAX_PAUSE_SECONDS = 3


@dataclass(frozen=True)
class Done:
    """The result of a finished command."""

    code: int
    out: str
    err: str
    seconds: float

    @property
    def json(self) -> dict[str, Any]:
        """Return the parsed JSON output."""
        document: dict[str, Any] = json.loads(self.out)
        return document

    def __str__(self) -> str:
        return f"exit {self.code} after {self.seconds:.1f} s\n{self.out[-4000:]}\n{self.err[-4000:]}"


def cluster(
    *args: str | Path, env: Mapping[str, str] | None = None, timeout: float = 600, program: Path | None = None
) -> Done:
    """Run `cluster WORDS...` outside of the checkout.

    In `make test`, the command starts as a fork of a process that has already imported `cluster`, which is faster.
    If `program` names an executable, that executable is run instead.
    """
    start_time, variables = time.monotonic(), {**os.environ, **(env or {})}
    if program or DRILL:
        argv = [str(program or CLUSTER), *map(str, args)]
        result = subprocess.run(
            argv, capture_output=True, text=True, timeout=timeout, env=variables, cwd="/", check=False
        )
    else:
        result = fork_server.run(args, variables, timeout)
    return Done(result.returncode, result.stdout, result.stderr, time.monotonic() - start_time)


def start(*args: str | Path) -> "subprocess.Popen[str]":
    """Start `cluster WORDS...` in a new process group."""
    return subprocess.Popen(
        [str(CLUSTER), *map(str, args)],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        cwd="/",
        start_new_session=True,
    )


def kill_during_stage(stage: str, args: Sequence[str | Path], after: float) -> bool:
    """Run `cluster WORDS...`, and kill it during one of its stages. Return whether it was still running.

    `after` is the number of seconds between the start of the stage and the kill. Fails the test if the command
    exits before this stage.
    """
    process = start(*args)
    _read_until(process, stage)
    time.sleep(after)
    was_running = process.poll() is None
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.communicate(timeout=10)
    return was_running


def call_at_stage(stage: str, args: Sequence[str | Path], action: Callable[[], object], timeout: float) -> Done:
    """Run `cluster WORDS...` to completion, and call a function when a stage starts.

    Fails the test if the command exits before this stage.
    """
    start_time, process = time.monotonic(), start(*args)
    output = _read_until(process, stage)
    action()
    out, err = process.communicate(timeout=timeout)
    return Done(process.returncode, out, output + err, time.monotonic() - start_time)


def _read_until(process: "subprocess.Popen[str]", stage: str) -> str:
    """Read the output until a stage starts, and return that output."""
    assert process.stderr
    output: list[str] = []
    while f"s  {stage}  " not in "".join(output[-1:]):
        line = process.stderr.readline()
        assert line, f"the command exited before the stage {stage} began: {output}"
        output.append(line)
    return "".join(output)


def interrupt(seconds: float, *args: str | Path) -> None:
    """Start a command, kill it after some seconds, and print how far it got."""
    process, name = start(*args), " ".join(map(str, args[:3]))
    try:
        process.communicate(timeout=seconds)
        print(f"`{name}` ended before {seconds:.1f} s")
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        lines = process.communicate()[1].splitlines()
        print(f"`{name}` killed after {seconds:.1f} s, at: {lines[-1].strip() if lines else 'its start'}")


def wait_for(description: str, condition: Callable[[], object], seconds: float, every: float = 0.1) -> float:
    """Wait until a condition is true, and return the seconds waited. Fails the test after `seconds`.

    `every` is the pause between two checks. In `make test`, the pause is at least as long as the last check, up to
    MAX_PAUSE_SECONDS, so that expensive checks leave processor time for the work that they wait for.
    """
    start_time = check_time = time.monotonic()
    while not condition():
        assert time.monotonic() - start_time < seconds, (
            f"timed out after {seconds:g} s while waiting for: {description}"
        )
        time.sleep(max(every, 0 if DRILL else min(time.monotonic() - check_time, MAX_PAUSE_SECONDS)))
        check_time = time.monotonic()
    return time.monotonic() - start_time
