"""The guard: a separate process that undoes the changes of a drill if `cluster drill` is killed.

The guard reads JSON lines from the drill. The drill sends [key, leftover] before it changes something, where the
"leftover" describes what to undo. It sends [key, null] after it has undone the change itself. When the input ends,
the guard undoes the remaining changes.
"""

import json
import subprocess
import sys
import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Lock
from types import TracebackType

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import open_private
from cluster_cli.operations.drills.undo import Leftover, undo
from cluster_cli.render.workspace import Workspace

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
                stdout=subprocess.DEVNULL,
                stderr=log,
                text=True,
                start_new_session=True,  # signals to the drill and its terminal do not reach it
            )
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        assert self.process.stdin
        self.process.stdin.close()
        self.process.wait()
        if not self.log.stat().st_size:
            self.log.unlink()

    def expect(self, key: str, leftover: Leftover) -> None:
        """Tell the guard how to undo a change. Call this before making the change."""
        self._tell(key, leftover)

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
    leftovers = remaining(list(sys.stdin))
    workspace, end = Workspace.open(topology), time.monotonic() + SECONDS
    with ThreadPoolExecutor(max(1, len(leftovers))) as pool:  # in parallel: booting nodes may wait for each other
        results = [pool.submit(undo_with_retries, workspace, leftover, end) for leftover in leftovers.values()]
    for error in filter(None, (result.exception() for result in results)):
        print(sentence(error) if isinstance(error, ClusterError) else repr(error), file=sys.stderr)


def undo_with_retries(workspace: Workspace, leftover: Leftover, end: float) -> None:
    """Undo a change, and retry until `time.monotonic()` passes `end`. Then raise the last error."""
    while True:
        try:
            undo(workspace, leftover)
            return
        except ClusterError:
            if time.monotonic() > end:
                raise
            time.sleep(PAUSE)


if __name__ == "__main__":
    main(sys.argv[1])
