"""Tests for the script that decides whether the load balancer of a node is healthy."""

import socket
import subprocess
from collections.abc import Callable
from pathlib import Path
from threading import Thread

import pytest

from .load_balancer.role_files import render_template


def respond_with(status: str) -> Callable[[socket.socket], object]:
    """Return a function that reads a request and responds with this status."""

    def handle(client: socket.socket) -> None:
        with client.makefile("rb") as lines:
            while lines.readline().strip():
                pass
        client.sendall(f"HTTP/1.0 {status}\r\n\r\n".encode())

    return handle


def hang(client: socket.socket) -> None:
    """Read until the client gives up."""
    while client.recv(1000):
        pass


@pytest.mark.parametrize(
    ("react", "healthy"),
    [
        (respond_with("200 OK"), True),
        (respond_with("503 Service Unavailable"), False),
        (lambda _: None, True),  # closes the connection, as nginx does while clients use all connections
        (hang, False),
    ],
    ids=["answers", "fails", "full", "hangs"],
)
def test_no_response_counts_as_healthy_only_at_the_connection_limit(
    tmp_path: Path, react: Callable[[socket.socket], object], healthy: bool
) -> None:
    script = tmp_path / "check-url"
    script.write_text(render_template("keepalived", "check-url.sh", {}))

    def serve() -> None:
        client, _ = server.accept()
        with client:
            react(client)

    with socket.create_server(("127.0.0.1", 0)) as server:
        Thread(target=serve).start()
        url = f"http://127.0.0.1:{server.getsockname()[1]}/healthz"
        assert (subprocess.run(["bash", script, url]).returncode == 0) is healthy
    assert subprocess.run(["bash", script, url]).returncode != 0  # the server has stopped
