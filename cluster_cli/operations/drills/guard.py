"""The guard: a separate process that undoes the changes of a drill if `cluster drill` is killed.

The guard reads JSON lines from the drill. The drill sends [key, leftover] before it changes something, where the
"leftover" describes what to undo. It sends [key, null] after it has undone the change itself. When the input ends,
the guard undoes the remaining changes.

To recover a database, the guard needs the cluster's lock. It then prints a message, and the drill exits without
waiting for it.
"""

import json
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from threading import Lock
from types import TracebackType

import click

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import open_private
from cluster_cli.operations.drills import after_kill
from cluster_cli.operations.drills.recoveries import RECOVERY
from cluster_cli.operations.drills.undo import Leftover, undo
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import noted

SECONDS, PAUSE = 50, 2  # how long and how often to retry an undo, because a node may still be booting


class Guard:
    """The connection of a drill to its guard process.

    Attributes:
        log: The file to which the guard writes the changes that it failed to undo.
        failures: The changes that could not be undone so far, as error messages.
    """

    def __init__(self, workspace: Workspace, log: Path) -> None:
        self.workspace, self.log, self.lock = workspace, log, Lock()
        self.failures: list[str] = []

    def __enter__(self) -> "Guard":
        words = [sys.executable, "-m", __name__, str(self.workspace.paths.topology)]
        with open_private(self.log) as log:
            self.process = subprocess.Popen(
                words,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
                start_new_session=True,  # signals to the drill and its terminal do not reach it
            )
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        assert self.process.stdin
        assert self.process.stdout
        self.process.stdin.close()
        with self.process.stdout as messages:
            if message := messages.readline():
                click.echo(f"{message.strip()}; failures are written to {self.log}", err=True)
                return
        self.process.wait()
        if self.log.stat().st_size:
            click.echo(f"not everything was undone; see {self.log}", err=True)
        else:
            self.log.unlink()

    def expect(self, key: str, leftover: Leftover) -> None:
        """Tell the guard how to undo a change. Call this before making the change."""
        self._tell(key, leftover)

    @contextmanager
    def expecting(self, leftovers: Mapping[str, Leftover]) -> Iterator[None]:
        """Let the guard undo these changes if the `with` block raises an error, or if the drill is killed."""
        for key, leftover in leftovers.items():
            self._tell(key, leftover)
        yield
        for key in leftovers:
            self._tell(key, None)

    def undo(self, key: str, leftover: Leftover) -> None:
        """Undo a change, with retries. If they all fail, record the error; the guard tries again at the end."""
        try:
            undo_with_retries(self.workspace, leftover, time.monotonic() + SECONDS)
            self._tell(key, None)
        except ClusterError as error:
            self.failures.append(sentence(error))

    def new_failures(self) -> list[str]:
        """Return what could not be undone since the last call."""
        found, self.failures = self.failures, []
        return found

    def _tell(self, key: str, leftover: Leftover | None) -> None:
        assert self.process.stdin
        with self.lock:  # several nodes are repaired at the same time
            self.process.stdin.write(json.dumps([key, leftover]) + "\n")
            self.process.stdin.flush()


def sentence(error: ClusterError) -> str:
    """Return all parts of an error in one line."""
    where, why = f"{error.where}: " if error.where else "", f" ({error.why})" if error.why else ""
    return f"{where}{error.what}{why}" + (f"; next: {error.hint}" if error.hint else "")


def remaining(lines: "list[str]") -> dict[str, Mapping[str, str]]:
    """Return the changes that were not undone. An incomplete line is ignored: its change was not made yet."""
    leftovers: dict[str, Mapping[str, str]] = {}
    for line in lines:
        if line.endswith("\n"):
            key, leftover = json.loads(line)
            leftovers.pop(key, None)
            leftovers |= {key: leftover} if leftover else {}
    return leftovers


def main(topology: str) -> None:
    """Wait for the end of the drill, and undo what is left. Print what could not be undone."""
    leftovers, workspace = remaining(list(sys.stdin)).values(), Workspace.open(topology)
    databases = [each for each in leftovers if each["what"] == RECOVERY]
    # Test rows can be removed only after the recovery, because that needs a node that takes writes.
    rows = [each for each in leftovers if each["what"] == "rows"] if databases else []
    undo_all(workspace, [each for each in leftovers if each not in (*databases, *rows)])
    if databases:
        names = " and ".join(each["database"] for each in databases)
        with suppress(BrokenPipeError):  # the drill was killed
            os.write(sys.stdout.fileno(), f"{names} will be recovered in the background\n".encode())
    for leftover in databases:
        try:
            after_kill.wait_for_nodes(workspace, leftover)
            recover_with_lock(workspace, leftover)
        except ClusterError as error:
            print(f"{leftover['database']} was not recovered: {sentence(error)}", file=sys.stderr)
    undo_all(workspace, rows)


def undo_all(workspace: Workspace, leftovers: Sequence[Leftover]) -> None:
    """Undo changes, and print the failures. This runs in parallel, as booting nodes may wait for each other."""
    end = time.monotonic() + SECONDS
    with ThreadPoolExecutor(max(1, len(leftovers))) as pool:
        results = [pool.submit(undo_with_retries, workspace, leftover, end) for leftover in leftovers]
    for error in filter(None, (result.exception() for result in results)):
        print(sentence(error) if isinstance(error, ClusterError) else repr(error), file=sys.stderr)


def recover_with_lock(workspace: Workspace, leftover: Leftover) -> None:
    """Recover a database, and record that in the history. Raises ClusterError if another run keeps the lock."""
    with ExitStack() as stack:

        def take_lock(*_: object) -> None:  # an interrupted drill needs a moment to release it
            stack.enter_context(noted(workspace, "drill-recovery", {"database": leftover["database"]}))

        undo_with_retries(workspace, leftover, time.monotonic() + SECONDS, take_lock)
        undo_with_retries(workspace, leftover, time.monotonic() + SECONDS, after_kill.recover)


def undo_with_retries(
    workspace: Workspace, leftover: Leftover, end: float, step: Callable[[Workspace, Leftover], None] = undo
) -> None:
    """Undo a change, and retry until `time.monotonic()` passes `end`. Then raise the last error."""
    while True:
        try:
            step(workspace, leftover)
            return
        except ClusterError:
            if time.monotonic() > end:
                raise
            time.sleep(PAUSE)


if __name__ == "__main__":
    main(sys.argv[1])
