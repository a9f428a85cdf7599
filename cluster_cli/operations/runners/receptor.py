"""Send commands to the control service of a runner's Receptor, over mutual TLS.

The makers' client, receptorctl, cannot sign work: it leaves that to a Receptor on the same machine.
"""

import json
import re
import socket
from collections.abc import Callable, Iterator

from cluster_cli.operations.runners.credentials import Credentials, server_name
from cluster_cli.topology.runners import Runner

WORK_TYPE = "cluster"
CONNECT_SECONDS = 10
SILENCE_SECONDS = 30  # a job sends a sign of life much more often


class RefusedError(Exception):
    """Receptor refused a command."""


class Connection:
    """One connection to a runner. Its methods raise OSError or RefusedError.

    Attributes:
        node_id: The ID of the Receptor node, which names the runner and the version of its installation.
    """

    def __init__(self, name: str, runner: Runner, credentials: Credentials) -> None:
        self.credentials = credentials
        with socket.create_connection((runner.address, runner.port), CONNECT_SECONDS) as plain:
            plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.socket = credentials.tls.wrap_socket(plain, server_hostname=server_name(name))
        self.reader = self.socket.makefile("rb")
        try:
            self.node_id = self._expect(r"Receptor Control, node (.+)")
        except BaseException:
            self.close()
            raise
        self.socket.settimeout(SILENCE_SECONDS)

    def close(self) -> None:
        """Close the connection."""
        self.reader.close()
        self.socket.close()

    def submit(self, payload: bytes, note_unit: Callable[[str], None] = lambda _unit: None) -> str:
        """Start a work unit, and return its ID. `note_unit` gets the ID before the work can start."""
        self._send("submit", node=self.node_id, worktype=WORK_TYPE)
        unit = self._expect(r"Work unit created with ID (\w+)\. .*")
        note_unit(unit)
        self.socket.sendall(payload)
        socket.socket.shutdown(self.socket, socket.SHUT_WR)  # the method of SSLSocket would end the decryption
        self._expect(r"(\{.*\})")
        return unit

    def results(self, unit: str, position: int = 0) -> Iterator[bytes]:
        """Yield the complete lines of a unit's output from a byte position, until the unit ends."""
        self._send("results", unitid=unit, startpos=position)
        self._expect(r"Streaming results for work unit (.+)")
        yield from (line for line in self.reader if line.endswith(b"\n"))

    def is_running(self, unit: str) -> bool:
        """Return whether a unit has started and not ended."""
        self._send("status", unitid=unit)
        return bool(json.loads(self._expect(r"(\{.*\})"))["StateName"] in ("Pending", "Running"))

    def release(self, unit: str) -> None:
        """Delete a unit with its payload and output."""
        self._send("release", unitid=unit)
        self._expect(r"(\{.*\})")

    def _send(self, subcommand: str, **fields: object) -> None:
        signature = self.credentials.signature(self.node_id)
        request = {"command": "work", "subcommand": subcommand, "signature": signature, **fields}
        self.socket.sendall(json.dumps(request).encode() + b"\n")

    def _expect(self, pattern: str) -> str:
        if not (line := self.reader.readline().decode(errors="replace").strip()):
            raise ConnectionResetError("the runner closed the connection")
        if not (match := re.fullmatch(pattern, line)):
            raise RefusedError(line.removeprefix("ERROR: "))
        return match[1]
