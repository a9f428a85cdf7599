"""Run a database server on restored files. It listens only on a Unix socket, and writes no binary logs."""

import os
import subprocess

from cluster_node.backup.engine import Engine
from cluster_node.base.commands import stop_process
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for_start

START_TIMEOUT, STOP_TIMEOUT = 600, 120


class TemporaryServer:
    """A database server that runs until the end of the `with` block."""

    def __init__(self, engine: Engine, data_dir: str) -> None:
        self.engine, self.data_dir, self.socket = engine, data_dir, f"{data_dir}.sock"

    def __enter__(self) -> "TemporaryServer":
        command = self.engine.server_command(self.data_dir, self.socket)
        self.process = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
        wait_for_start(self.process, self.is_ready, START_TIMEOUT, self.describe_start_failure)
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def stop(self) -> None:
        """Stop the server. Kill it if that takes too long."""
        stop_process(self.process, STOP_TIMEOUT)

    def client_command(self) -> list[str]:
        """Return the command that reads statements for this server from standard input."""
        return self.engine.client_command(self.socket)

    def is_ready(self) -> bool:
        """Return whether the server responds."""
        if not os.path.exists(self.socket):
            return False
        return (
            subprocess.run([*self.client_command(), "-e", "SELECT 1"], capture_output=True, check=False).returncode
            == 0
        )

    def query(self, sql: str) -> list[list[str]]:
        """Execute statements and return their rows. If they fail, raise RefusedError with the server's error."""
        result = subprocess.run(
            self.client_command(), input=sql, capture_output=True, text=True, errors="replace", check=False
        )
        if result.returncode != 0:
            raise RefusedError(f"the restored server reports an error: {result.stderr.strip()[-300:]}")
        return [line.split("\t") for line in result.stdout.splitlines()]

    def describe_start_failure(self) -> str:
        """Return why the server did not start, with the last errors in its log."""
        try:
            with open(f"{self.data_dir}.log", encoding="utf-8", errors="replace") as file:
                lines = [line.strip() for line in file if "[ERROR]" in line] or ["its log has no errors"]
        except FileNotFoundError:
            lines = ["it wrote no log"]
        return f"the server does not start on the restored files: {' / '.join(lines[-3:])[-400:]}"
