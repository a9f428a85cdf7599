"""Tests for the script that decides whether a node without a working backend server may hold virtual IPs."""

import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread

import pytest

from .load_balancer.role_files import render_template

SERVES, EMPTY, SILENT = 200, 503, 0  # HTTP status of a load balancer; 0 is no response


@pytest.mark.parametrize(
    ("state", "own", "others", "may_take", "may_keep"),
    [
        ("BACKUP", SERVES, [SERVES], True, True),
        ("BACKUP", EMPTY, [SERVES], False, False),
        ("BACKUP", EMPTY, [EMPTY], False, True),
        ("MASTER", EMPTY, [EMPTY, SERVES], True, False),
        ("MASTER", EMPTY, [EMPTY, SILENT], True, True),
        ("MASTER", EMPTY, [SILENT], False, True),  # this node was cut off, so another node has the address too
        ("BACKUP", SILENT, [SERVES], True, True),  # another check detects a silent load balancer
    ],
)
def test_a_node_without_a_working_server_yields_the_virtual_ip(
    tmp_path: Path, state: str, own: int, others: list[int], may_take: bool, may_keep: bool
) -> None:
    (tmp_path / "edge-vip1").write_text(f"{state}\n")
    with ExitStack() as running:
        urls = [running.enter_context(balancer(status)) for status in (own, *others)]
        variables = {
            "__keepalived_library": str(tmp_path),
            "__keepalived_states": str(tmp_path),
            "keepalived_servers_url": urls[0],
            "keepalived_servers_peers": urls[1:],
        }
        for name in ("check-url", "check-servers"):
            script = tmp_path / name
            script.write_text(render_template("keepalived", f"{name}.sh", variables))
            script.chmod(0o755)
        allowed = [
            subprocess.run([tmp_path / "check-servers", action]).returncode == 0 for action in ("take", "keep")
        ]
    assert allowed == [may_take, may_keep]


@contextmanager
def balancer(status: int) -> Iterator[str]:
    """Yield the URL of a load balancer that responds with this status."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(status)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            """Print nothing."""

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        url = f"http://127.0.0.1:{server.server_port}/healthz/servers"
        if status == SILENT:
            server.server_close()
            yield url
            return
        Thread(target=server.serve_forever, args=(0.01,)).start()
        yield url
        server.shutdown()
