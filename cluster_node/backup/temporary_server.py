"""A database server on restored files. It accepts connections on a socket only, and writes no binary logs."""

import os
import subprocess

from cluster_node.backup.engine import Engine
from cluster_node.base.commands import stop
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for_start

START_SECONDS, STOP_SECONDS = 600, 120


class TemporaryServer:
    """A server that runs until the end of the block."""

    def __init__(self, engine: Engine, data: str) -> None:
        self.engine, self.data, self.socket = engine, data, f"{data}.sock"

    def __enter__(self) -> "TemporaryServer":
        command = self.engine.server_command(self.data, self.socket)
        self.process = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
        wait_for_start(self.process, self.is_ready, START_SECONDS, self.why_not_started)
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def stop(self) -> None:
        """Stop the server. Kill it if that takes too long."""
        stop(self.process, STOP_SECONDS)

    def client(self) -> list[str]:
        """Return the command that reads statements for this server from standard input."""
        return self.engine.client_command(self.socket)

    def is_ready(self) -> bool:
        """Return whether the server answers."""
        if not os.path.exists(self.socket):
            return False
        return subprocess.run([*self.client(), "-e", "SELECT 1"], capture_output=True, check=False).returncode == 0

    def query(self, sql: str) -> list[list[str]]:
        """Execute statements and return their rows. Raises RefusedError with the error of the server."""
        done = subprocess.run(self.client(), input=sql, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise RefusedError(f"the restored server reports an error: {done.stderr.strip()[-300:]}")
        return [line.split("\t") for line in done.stdout.splitlines()]

    def why_not_started(self) -> str:
        """Return why the server did not start, with the last errors in its log."""
        try:
            with open(f"{self.data}.log", encoding="utf-8", errors="replace") as file:
                lines = [line.strip() for line in file if "[ERROR]" in line] or ["its log has no errors"]
        except FileNotFoundError:
            lines = ["it wrote no log"]
        return f"the server does not start on the restored files: {' / '.join(lines[-3:])[-400:]}"
