"""Zabbix's events reach a webhook, Slack or a mailbox, and a failure is reported without the URL."""

import json
import smtplib
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any
from unittest.mock import MagicMock

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.zabbix.actions import has
from cluster_node.zabbix.notifications import Event, send

PROBLEM = Event("shop", "1", "4", "17", "web1", "load > 5\nBcc: x")
Requests = list[tuple[str | None, Any]]


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> Iterator[tuple[str, Requests]]:
    """Provide the URL of a server that answers with the status in the path, and the requests that it got."""
    requests: Requests = []

    class Hook(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            requests.append((self.headers["Authorization"], body))
            self.send_response(int(self.path[1:4]))
            self.send_header("Location", "/200")
            self.end_headers()

    monkeypatch.setenv("no_proxy", "*")
    with HTTPServer(("127.0.0.1", 0), Hook) as listener:
        threading.Thread(target=listener.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{listener.server_port}", requests
        listener.shutdown()


def test_a_webhook_gets_a_problem_and_its_end(server: tuple[str, Requests]) -> None:
    url, requests = server
    for event in (PROBLEM, Event("shop", "0", "2", "17", "web1", "load")):
        send({"webhook": {"url": f"{url}/204", "token": "hush"}}, event)
    assert [(token, body["status"], body["alerts"][0]["labels"]["severity"]) for token, body in requests] == [
        ("Bearer hush", "firing", "critical"),
        ("Bearer hush", "resolved", "warning"),
    ]


def test_slack_gets_one_line(server: tuple[str, Requests]) -> None:
    send({"slack": {"url": f"{server[0]}/200", "channel": "#ops"}}, PROBLEM)
    assert server[1] == [(None, {"text": "[shop] firing, critical: web1: load &gt; 5 Bcc: x", "channel": "#ops"})]


@pytest.mark.parametrize("path", ["500/hush", "302/hush", "200/hush hush"])
def test_a_failure_is_reported_without_the_url(server: tuple[str, Requests], path: str) -> None:
    with pytest.raises(RefusedError) as caught:
        send({"webhook": {"url": f"{server[0]}/{path}", "token": None}}, PROBLEM)
    assert "hush" not in str(caught.value)


def test_a_password_is_sent_only_after_verified_tls(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(smtplib, "SMTP", client := MagicMock())
    addresses = {"to": ["a@example.com", "b@example.com"], "sender": "z@example.com", "server": "127.0.0.1"}
    send({"email": addresses | {"port": 587, "tls": True, "user": "z", "password": "hush"}}, PROBLEM)
    tls, login, message = client.return_value.__enter__.return_value.method_calls
    assert tls.kwargs["context"].check_hostname
    assert (login.args, message.args[0]["To"]) == (("z", "hush"), "a@example.com, b@example.com")


def test_an_object_of_the_api_may_have_more_fields_but_no_more_entries() -> None:
    found = {"id": "1", "rows": [{"a": "1", "id": "2"}, {"a": "2", "id": "3"}]}
    assert has(found, {"rows": [{"a": "2"}, {"a": "1"}]})
    assert not has(found, {"rows": [{"a": "2"}]})
    assert not has(found, {"id": "2"})
