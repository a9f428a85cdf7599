"""A node tells a backup node why a request failed."""

import io
from collections.abc import Mapping
from types import SimpleNamespace

import pytest

from cluster_node.base.copy_server import RequestHandler


class FailingHandler(RequestHandler):
    """Fails before its response, or in the middle of it."""

    def __init__(self, path: str) -> None:
        self.path, self.requestline, self.request_version = path, f"GET {path}", "HTTP/1.1"
        self.settings, self.client_address, self.wfile = {"askers": ["bak1"]}, ("bak1", 0), io.BytesIO()
        self.connection = SimpleNamespace(getpeercert=lambda: {"subjectAltName": [("DNS", "bak1")]})

    def respond(self, path: str, _parameters: Mapping[str, str]) -> None:
        if path == "/stream":
            self.send_stream([b"data"], lambda: False)
        raise ValueError("the real cause")


def test_an_unexpected_error_is_sent_to_the_client() -> None:
    handler = FailingHandler("/state")
    handler.do_GET()
    assert handler.wfile.getvalue().startswith(b"HTTP/1.1 500")
    assert b"ValueError: the real cause" in handler.wfile.getvalue()


def test_an_error_is_not_written_into_a_stream() -> None:
    handler = FailingHandler("/stream")
    with pytest.raises(ValueError, match="the real cause"):
        handler.do_GET()
    assert handler.wfile.getvalue().endswith(b"data")
