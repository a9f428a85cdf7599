"""Run the test clients of a drill in a separate process, and collect the results of their requests."""

import json
import subprocess
import sys
import tempfile
import threading
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any, NamedTuple

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.node_programs import UNPACK_SCRIPT, program_files
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.clock import Clock
from cluster_node.drill.verdict import LOST, OK

FIRST_SUCCESS_SECONDS = 10.0  # a client is measured only if one of its requests succeeds within this time
STOP_SECONDS = 30
ClientSettings = dict[str, Any]
LOCAL_COMMAND = [sys.executable, "-m", "cluster_node.drill.clients"]
SEPARATE_CONNECTION = ("ControlMaster=no", "ControlPath=none", "ConnectTimeout=5")
LOADER = f"""{UNPACK_SCRIPT}
import json, runpy, sys, tempfile
with tempfile.TemporaryDirectory(prefix="cluster-drill-") as folder:
    unpack(json.loads(sys.stdin.readline()), folder)
    runpy.run_path(folder)
"""


def remote_command(host: Host) -> list[str]:
    """Return the command that runs a program on a node, without privileges and without leaving files behind.

    The command reads the program from the first line of standard input. That line must be the result of
    `program_files`, encoded as JSON.
    """
    return [*ssh.argv(host, *SEPARATE_CONNECTION), f"exec python3 -I -c {ssh.shell_quote(LOADER)}"]


class Result(NamedTuple):
    """The result of one request of a test client.

    Attributes:
        client: The name of the client.
        at: The Unix time of the result.
        kind: "ok", "refused", "unknown" or "lost". "lost" means that an acknowledged write was missing later.
        number: The sequence number of the write.
        reason: The error message of a failed request.
    """

    client: str
    at: float
    kind: str
    number: int
    reason: str


@dataclass
class Clients:
    """The test clients, which run in a separate process.

    Attributes:
        request: The settings of the clients, grouped by their kind.
        host: The node that runs the clients, or None for this machine.
        results: The results, in the order in which they arrived.
        failure: The reason why the process failed, or "" if it did not. After a failure, the results are
            incomplete, and it is unknown whether writes were lost.
    """

    request: Mapping[str, list[ClientSettings]]
    host: Host | None = None
    results: list[Result] = field(default_factory=list)
    failure: str = ""

    def __enter__(self) -> "Clients":
        self.errors = tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace")  # noqa: SIM115  # see stop()
        self.process = subprocess.Popen(
            remote_command(self.host) if self.host else LOCAL_COMMAND,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self.errors,
            text=True,
            errors="replace",
            start_new_session=True,  # Ctrl-C reaches only the drill, which then stops the clients
        )
        assert self.process.stdin
        files = [json.dumps(program_files("drill.clients"))] if self.host else []
        with suppress(BrokenPipeError):  # the process has exited, and `failed_from_the_start` reports why
            self.process.stdin.write("\n".join([*files, json.dumps(self.request), ""]))
            self.process.stdin.flush()
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.stop()

    def include(self, other: "Clients") -> None:
        """Add the results of clients that ran in another process."""
        self.request, self.failure = {**self.request, **other.request}, self.failure or other.failure
        self.results += other.results

    def stop(self) -> None:
        """Stop all clients after their current requests. A second call does nothing."""
        assert self.process.stdin
        if not self.process.stdin.closed:
            with suppress(BrokenPipeError):
                self.process.stdin.close()
            try:
                self.process.wait(STOP_SECONDS)
            except subprocess.TimeoutExpired:
                self.process.kill()
            self.reader.join()
            if self.process.wait():
                self.failure = f"the clients failed: {self._last_error()}"
            self.errors.close()

    def _last_error(self) -> str:
        self.errors.seek(0)
        lines = self.errors.read().strip().splitlines()
        return lines[-1] if lines else f"exit code {self.process.returncode}"

    def _location(self) -> str:
        return self.host.name if self.host else "this machine"

    def _read(self) -> None:
        clock = Clock()
        for line in self.process.stdout or ():
            result = Result(*json.loads(line))
            self.results.append(result._replace(at=clock.to_local_time(result.at)) if self.host else result)

    @property
    def names(self) -> list[str]:
        """Return the names of all clients."""
        return [client["name"] for clients in self.request.values() for client in clients]

    def succeeded_since(self, timestamp: float) -> set[str]:
        """Return the names of the clients that had a successful request after a Unix time."""
        return {result.client for result in self.results[:] if result.kind == OK and result.at > timestamp}

    def acknowledged(self, client: str, since: float = 0.0) -> set[int]:
        """Return the sequence numbers of a client's successful writes after the Unix time `since`."""
        client_results = (result for result in self.results[:] if result.client == client and result.at > since)
        return {result.number for result in client_results if result.kind == OK}

    def surviving_writes(self, client: str) -> set[int]:
        """Return the sequence numbers of the acknowledged writes that the client could still read at the end."""
        lost = {result.number for result in self.results if result.client == client and result.kind == LOST}
        return self.acknowledged(client) - lost

    def failed_from_the_start(self) -> dict[str, str]:
        """Wait a limited time for each client's first successful request. Return the errors of those that fail.

        The result maps each client that never succeeded to its last error. Raises ClusterError if the process that
        runs the clients has exited.
        """
        for _ in attempts(FIRST_SUCCESS_SECONDS, interval=0.1):
            if self.succeeded_since(0) >= set(self.names):
                break
            if self.process.poll() is not None:
                raise ClusterError(
                    "the test clients could not start", where=self._location(), why=self._last_error()
                )
        missing = set(self.names) - self.succeeded_since(0)
        reasons = {result.client: result.reason for result in self.results[:]}
        return {name: reasons.get(name, "no answer") for name in self.names if name in missing}
