"""Run the guard, a separate process that undoes the changes of a drill if `cluster drill` is killed.

The guard reads JSON lines from the drill. Before the drill changes something, it sends [key, leftover], where the
"leftover" describes what to undo. After the drill has undone the change itself, it sends [key, null]. When the
input ends, the guard undoes the remaining changes.

The drill normally waits for the guard to finish. But to recover a database, the guard needs the cluster's lock,
which the drill holds. So if a database needs a recovery, the guard tells the drill by printing a message. The
drill then exits without waiting for the guard, and thereby releases the lock.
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

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import open_private
from cluster_cli.control.database.drill import after_kill
from cluster_cli.operations.drills.recoveries import RECOVERY
from cluster_cli.operations.drills.undo import ENTRIES, Leftover, undo
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_command

# how long and how often to retry an undo, because a node may still be booting
RETRY_SECONDS, RETRY_INTERVAL = (50, 2)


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
        args = [sys.executable, "-m", __name__, str(self.workspace.paths.topology)]
        with open_private(self.log) as log:
            self.process = subprocess.Popen(
                args,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
                errors="replace",
                start_new_session=True,  # signals to the drill and its terminal do not reach the guard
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
                tell(f"{message.strip()}; failures are written to {self.log}")
                return
        self.process.wait()
        if self.log.stat().st_size:
            tell(f"some changes of the drill were not undone; see {self.log}")
        else:
            self.log.unlink()

    def expect(self, key: str, leftover: Leftover) -> None:
        """Tell the guard how to undo a change. Call this before making the change."""
        self._send(key, leftover)

    @contextmanager
    def expecting(self, leftovers: Mapping[str, Leftover]) -> Iterator[None]:
        """Let the guard undo these changes if the `with` block raises an error, or if the drill is killed."""
        for key, leftover in leftovers.items():
            self._send(key, leftover)
        yield
        for key in leftovers:
            self._send(key, None)

    def undo(self, key: str, leftover: Leftover) -> None:
        """Undo a change, with retries.

        If all attempts fail, record the error. The guard process then tries again when the drill ends.
        """
        try:
            undo_with_retries(self.workspace, leftover, time.monotonic() + RETRY_SECONDS)
            self._send(key, None)
        except ClusterError as error:
            self.failures.append(error_line(error))

    def new_failures(self) -> list[str]:
        """Return the error messages of the undo attempts that failed since the last call."""
        failures, self.failures = self.failures, []
        return failures

    def _send(self, key: str, leftover: Leftover | None) -> None:
        assert self.process.stdin
        with self.lock:  # several nodes are repaired at the same time
            self.process.stdin.write(json.dumps([key, leftover]) + "\n")
            self.process.stdin.flush()


def error_line(error: ClusterError) -> str:
    """Format all parts of an error as one line."""
    location, reason = f"{error.where}: " if error.where else "", f" ({error.why})" if error.why else ""
    return f"{location}{error.what}{reason}" + (f"; next: {error.hint}" if error.hint else "")


def remaining_leftovers(lines: "list[str]") -> dict[str, Mapping[str, str]]:
    """Return the changes that were not undone.

    The drill sends each line before it makes the change. So an incomplete line describes a change that was never
    made, and is skipped.
    """
    leftovers: dict[str, Mapping[str, str]] = {}
    for line in lines:
        if line.endswith("\n"):
            key, leftover = json.loads(line)
            leftovers.pop(key, None)
            leftovers |= {key: leftover} if leftover else {}
    return leftovers


def main(topology: str) -> None:
    """Wait for the drill to end, and undo its remaining changes. Print the changes that could not be undone."""
    leftovers, workspace = remaining_leftovers(list(sys.stdin)).values(), Workspace.open(topology)
    databases = [item for item in leftovers if item["what"] == RECOVERY]
    # Removing the entries of test clients needs a service that accepts writes, so it comes last.
    entries = [item for item in leftovers if item["what"] == ENTRIES]
    undo_all(workspace, [item for item in leftovers if item not in (*databases, *entries)])
    if databases:
        names = " and ".join(item["database"] for item in databases)
        with suppress(BrokenPipeError):  # the drill was killed
            os.write(sys.stdout.fileno(), f"{names} will be recovered in the background\n".encode())
    for leftover in databases:
        try:
            after_kill.wait_for_nodes(workspace, leftover)
            recover_with_lock(workspace, leftover)
        except ClusterError as error:
            print(f"{leftover['database']} was not recovered: {error_line(error)}", file=sys.stderr)
    undo_all(workspace, entries)


def undo_all(workspace: Workspace, leftovers: Sequence[Leftover]) -> None:
    """Undo changes, and print the failures.

    The changes are undone in parallel, because nodes that are booting may wait for each other.
    """
    deadline = time.monotonic() + RETRY_SECONDS
    with ThreadPoolExecutor(max(1, len(leftovers))) as pool:
        results = [pool.submit(undo_with_retries, workspace, leftover, deadline) for leftover in leftovers]
    for error in filter(None, (result.exception() for result in results)):
        print(error_line(error) if isinstance(error, ClusterError) else repr(error), file=sys.stderr)


def recover_with_lock(workspace: Workspace, leftover: Leftover) -> None:
    """Take the cluster's lock, recover a database, and record the recovery in the history of runs.

    Raises ClusterError if another run does not release the lock in time.
    """
    with ExitStack() as stack:

        def take_lock(*_: object) -> None:  # an interrupted drill needs a moment to release the lock
            stack.enter_context(record_command(workspace, "drill-recovery", {"database": leftover["database"]}))

        undo_with_retries(workspace, leftover, time.monotonic() + RETRY_SECONDS, take_lock)
        undo_with_retries(workspace, leftover, time.monotonic() + RETRY_SECONDS, after_kill.recover)


def undo_with_retries(
    workspace: Workspace, leftover: Leftover, deadline: float, step: Callable[[Workspace, Leftover], None] = undo
) -> None:
    """Undo a change, with retries. If `time.monotonic()` passes `deadline`, raise the last error."""
    while True:
        try:
            step(workspace, leftover)
            return
        except ClusterError:
            if time.monotonic() > deadline:
                raise
            time.sleep(RETRY_INTERVAL)


if __name__ == "__main__":
    main(sys.argv[1])
