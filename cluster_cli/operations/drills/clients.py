"""Run the test clients of a drill in separate processes, and collect the results of their requests."""

import json
import subprocess
import tempfile
import threading
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import count
from typing import NamedTuple, Self

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.control.drill_client import Settings, runner_command, runner_input
from cluster_cli.operations.drills.clock import Clock
from cluster_node.drill.verdict import OK

FIRST_SUCCESS_SECONDS = 10.0  # a client is measured only if one of its requests succeeds within this time
STOP_SECONDS, RESTART_SECONDS = 30, 0.5
SERIES = count()  # each process numbers its writes in a range of its own


class Result(NamedTuple):
    """The result of one request of a test client.

    Attributes:
        client: The name of the client.
        at: The Unix time of the result.
        kind: "ok", "refused" or "unknown".
        number: The sequence number of the write.
        reason: The error message of a failed request.
        is_timed: Whether the result counts for outages. It does not if the client's own node had the fault.
    """

    client: str
    at: float
    kind: str
    number: int
    reason: str
    is_timed: bool = True


@dataclass
class ClientProcess:
    """A process that runs test clients.

    Attributes:
        host: The node that runs the clients, or None for this machine.
        is_declared: Whether a service has declared this node for its client. The process then runs as root. It is
            started again if it ends, because the node may get the fault.
        follows_service: Whether the process is one of several, of which only one reports at a time.
        results: The results, in the order in which they arrived.
        error: Why the process failed, or "" if it did not.
    """

    clients: Sequence[Settings]
    host: Host | None = None
    is_declared: bool = False
    follows_service: bool = False
    results: list[Result] = field(default_factory=list)
    error: str = ""

    def start(self) -> None:
        """Start the process."""
        self.stopping, self.lock = threading.Event(), threading.Lock()
        self._launch()
        self.reader = threading.Thread(target=self._follow, daemon=True)
        self.reader.start()

    def ask_to_stop(self) -> None:
        """Let the clients stop after their current requests."""
        with self.lock, suppress(BrokenPipeError):
            self.stopping.set()
            assert self.process.stdin
            self.process.stdin.close()

    def wait(self) -> None:
        """Wait for the clients to stop, and kill the process if they do not."""
        self.reader.join(STOP_SECONDS)
        self.process.kill()
        self.reader.join()

    def _launch(self) -> None:
        self.errors = tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace")  # noqa: SIM115  # see _read
        self.process = subprocess.Popen(
            runner_command(self.host, as_root=self.is_declared),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self.errors,
            text=True,
            errors="replace",
            start_new_session=True,  # Ctrl-C reaches only the drill, which then stops the clients
        )
        assert self.process.stdin
        series = {"series": next(SERIES)}
        with suppress(BrokenPipeError):  # the process has exited, and `_read` records why
            self.process.stdin.write(runner_input(self.host, [row | series for row in self.clients], step="run"))
            self.process.stdin.flush()

    def _follow(self) -> None:
        self._read()
        while self.is_declared and not self.stopping.wait(RESTART_SECONDS):
            with self.lock:
                if self.stopping.is_set():
                    return
                self._launch()
            self._read()

    def _read(self) -> None:
        clock = Clock()
        with self.errors, suppress(BrokenPipeError), self.process:
            for line in self.process.stdout or ():
                if line.endswith("\n"):
                    result = Result(*json.loads(line))
                    at = clock.to_local_time(result.at) if self.host else result.at
                    self.results.append(result._replace(at=at))
            if code := self.process.wait():
                self.errors.seek(0)
                self.error = self.errors.read().strip().rpartition("\n")[2] or f"exit code {code}"


@dataclass
class Clients:
    """All test clients of a drill. They run until the `with` block ends."""

    processes: Sequence[ClientProcess]

    def __enter__(self) -> Self:
        for process in self.processes:
            process.start()
        return self

    def __exit__(self, *_: object) -> None:
        for process in self.processes:
            process.ask_to_stop()
        for process in self.processes:
            process.wait()

    @property
    def names(self) -> list[str]:
        """Return the names of all clients."""
        return list(dict.fromkeys(client["name"] for process in self.processes for client in process.clients))

    @property
    def results(self) -> list[Result]:
        """Return the results so far."""
        return [result for process in self.processes for result in process.results[:]]

    @property
    def failure(self) -> str:
        """Return why a process failed, or "". After a failure, it is unknown whether writes were lost."""
        return next((f"the clients failed: {process.error}" for process in self.processes if process.error), "")

    def acknowledged(self, client: str, since: float = 0.0) -> set[int]:
        """Return the sequence numbers of a client's successful writes after the Unix time `since`."""
        return {row.number for row in self.results if (row.client, row.kind) == (client, OK) and row.at > since}

    def failed_from_the_start(self, extra_seconds: float = 0.0) -> dict[str, str]:
        """Wait a limited time for each client's first successful request. Return the errors of those that fail.

        The result maps each client that never succeeded to its last error. Raises ClusterError if a process that
        runs clients has exited.
        """
        for _ in attempts(FIRST_SUCCESS_SECONDS + extra_seconds, interval=0.1):
            results = ((row, self.results if row.follows_service else row.results) for row in self.processes)
            if all({client["name"] for client in row.clients} <= succeeded(own) for row, own in results):
                break
            for process in (process for process in self.processes if process.error):
                where = process.host.name if process.host else "this machine"
                raise ClusterError("the test clients could not start", where=where, why=process.error)
        reasons, working = {result.client: result.reason for result in self.results}, succeeded(self.results)
        return {name: reasons.get(name, "no answer") for name in self.names if name not in working}

    def excuse(self, nodes: Collection[str], *, keep_times: bool) -> Iterator[tuple[str, str]]:
        """Disregard how the clients on these nodes fared, because the nodes had the fault.

        Their acknowledged writes must still exist. With `keep_times`, their outages count too. Otherwise, yield
        each client that ran nowhere else, with that as the reason why it is not measured.
        """
        hit = [row for row in self.processes if row.is_declared and row.host and row.host.name in nodes]
        spared = Clients([row for row in self.processes if not any(row is other for other in hit)]).names
        for process in hit:
            process.error = ""
            is_timed = keep_times or process.follows_service
            process.results = [result._replace(is_timed=is_timed) for result in process.results]
        if not keep_times:
            yield from ((name, "its own node had the fault") for name in self.names if name not in spared)


def succeeded(results: list[Result]) -> set[str]:
    """Return the names of the clients that had a successful request."""
    return {result.client for result in results[:] if result.kind == OK}
