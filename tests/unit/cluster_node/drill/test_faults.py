"""Network faults never lock out the control machine. Clients report failures and successes."""

import http.server
import threading
import time
from collections.abc import Iterator

import pytest

from cluster_node.drill.packets import build_rules
from cluster_node.drill.web import WebClients

REQUEST = {"control": "10.0.0.9", "ssh_port": 22}


def test_an_isolated_node_still_accepts_ssh_from_the_control_machine() -> None:
    text = "\n".join(build_rules(REQUEST, "drop"))
    assert text.index("ip saddr 10.0.0.9 tcp dport 22 accept") < text.index("  drop")
    assert "ip daddr 10.0.0.9 tcp sport 22 accept" in text
    assert text.count("  drop") == 2


def test_a_fault_can_be_limited_to_one_direction_or_one_port() -> None:
    inbound = "\n".join(build_rules({**REQUEST, "hooks": ["input"], "from": ["10.0.0.1", "fd00::1"]}, "drop"))
    assert "ip saddr 10.0.0.1 drop" in inbound
    assert "ip6 saddr fd00::1 drop" in inbound
    assert "output" not in inbound
    assert "tcp dport 3306 drop" in "\n".join(build_rules({**REQUEST, "port": 3306}, "drop"))


class Page(http.server.BaseHTTPRequestHandler):
    """A handler that responds with the HTTP status in `status`."""

    status = 200

    def do_GET(self) -> None:  # noqa: N802
        self.send_response(self.status)
        self.end_headers()

    def log_message(self, *_: object) -> None:
        """Print nothing."""


@pytest.fixture
def port() -> Iterator[int]:
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Page)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield server.server_port
    server.shutdown()
    server.server_close()


def test_a_client_reports_successes_and_errors(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    events: list[tuple[str, str]] = []
    client = {"name": "shop", "scheme": "http", "address": "127.0.0.1", "port": port, "host": "shop"}

    def wait_for(event: tuple[str, str]) -> None:
        deadline = time.monotonic() + 10
        while event not in events:
            assert time.monotonic() < deadline, events
            time.sleep(0.02)

    with WebClients([client], lambda _name, kind, _number, reason: events.append((kind, reason))):
        wait_for(("ok", ""))
        monkeypatch.setattr(Page, "status", 503)
        wait_for(("refused", "status 503"))
