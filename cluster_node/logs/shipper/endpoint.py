"""Connect to an endpoint over HTTP, and turn its errors into readable messages."""

import base64
import http.client
import json
import socket
import ssl
import urllib.parse
from collections.abc import Mapping
from contextlib import suppress
from http import HTTPStatus
from typing import Any

from cluster_node.logs.shipper.protocol import Settings

TIMEOUT = 30  # time limit for a response
MAX_RESPONSE_BYTES = 16 * 2**20  # at most this much of a response is read
MAX_SHOWN_CHARACTERS = 200  # an error message shows at most this much of a response
JSON = "application/json"
PORTS = {"https": 443, "http": 80}
STATUS_EXPLANATIONS = {
    401: "the password, key or token is wrong",
    403: "writing is not permitted",
    429: "it is overloaded",
}


class NotAcceptedError(Exception):
    """An endpoint did not accept a request, so the request must be sent again. The message states the reason."""


def error_text(status: int, text: str) -> str:
    """Return a message that explains an error response."""
    excerpt = " ".join(text.split())[:MAX_SHOWN_CHARACTERS]
    return f"{STATUS_EXPLANATIONS.get(status, 'it answers')} ({status}{': ' + excerpt if excerpt else ''})"


def explain_exception(error: Exception) -> str:
    """Return why a connection failed."""
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"its certificate is not trusted: {error.verify_message}"
    if isinstance(error, ssl.SSLError):
        return f"the TLS handshake failed: {error.reason}"
    if isinstance(error, socket.gaierror):
        return "its name cannot be resolved"
    if isinstance(error, TimeoutError):
        return f"it does not answer within {TIMEOUT} s"
    if isinstance(error, ConnectionRefusedError):
        return "nothing listens there"
    return str(getattr(error, "strerror", None) or error) or type(error).__name__


def authorization(scheme: str, user: str, secret: str) -> dict[str, str]:
    """Return the header for authentication (RFC 7617, RFC 6750; Elasticsearch API keys)."""
    if scheme == "basic":
        return {"Authorization": "Basic " + base64.b64encode(f"{user}:{secret}".encode()).decode()}
    return {"Authorization": f"{scheme} {secret}"} if scheme else {}


def tls_context(ca_file: str) -> ssl.SSLContext:
    """Return a context that trusts only the private CA in `ca_file`, or the public CAs if `ca_file` is empty.

    Strict verification is turned off for private CAs. In strict mode, Python 3.13 rejects a CA that has no key
    usage extension (RFC 5280 section 4.2.1.3), and private CAs, such as Elasticsearch's, often have none.
    """
    context = ssl.create_default_context(cafile=ca_file or None)
    if ca_file:
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


class Endpoint:
    """An endpoint with its connection.

    Args:
        settings: The endpoint's `url`, `ca` (its CA certificate file), `authorization` (the scheme) and `user`.
            `hosts` can list servers that take turns after failures, in place of the URL's.
        secret: The password, key or token.
        headers: The additional HTTP headers that the endpoint's protocol needs.
    """

    def __init__(self, settings: Settings, secret: str, headers: Mapping[str, str]) -> None:
        url = urllib.parse.urlsplit(settings["url"])
        self.hosts = list(settings.get("hosts") or [url.hostname or ""])
        self.port = url.port or PORTS[url.scheme]
        self.path = url.path.rstrip("/")
        self.headers = {**authorization(settings["authorization"], settings["user"], secret), **headers}
        self.context = tls_context(settings["ca"]) if url.scheme == "https" else None
        self.connection: http.client.HTTPConnection | None = None

    @property
    def host(self) -> str:
        """The server that gets the next request."""
        return str(self.hosts[0])

    def use_next_host(self) -> None:
        """Send further requests to another server, if there is one."""
        if len(self.hosts) > 1:
            self.close()
            self.hosts.append(self.hosts.pop(0))

    def call(self, method: str, path: str, body: object = None) -> Any:
        """Send JSON, and return the JSON of the response. Raise NotAcceptedError unless the request succeeds."""
        status, text = self.post(path, b"" if body is None else json.dumps(body).encode(), JSON, method)
        if status == HTTPStatus.OK:
            with suppress(ValueError):
                return json.loads(text)
        raise NotAcceptedError(error_text(status, text))

    def post(self, path: str, body: bytes, content_type: str, method: str = "POST") -> tuple[int, str]:
        """Send a request, and return the response's status and text. Raise NotAcceptedError if sending fails."""
        reused = self.connection is not None
        try:
            return self.request(path, body, content_type, method)
        except (OSError, http.client.HTTPException) as error:
            self.close()
            if not reused or not isinstance(error, ConnectionError | http.client.BadStatusLine):
                raise NotAcceptedError(explain_exception(error)) from error
        return self.post(path, body, content_type, method)  # retry: the endpoint had closed the idle connection

    def request(self, path: str, body: bytes, content_type: str, method: str) -> tuple[int, str]:
        """Send a request once, and return the response's status and text."""
        if self.connection is None:
            self.connection = self.new_connection()
        self.connection.request(method, self.path + path, body, {**self.headers, "Content-Type": content_type})
        response = self.connection.getresponse()
        text = response.read(MAX_RESPONSE_BYTES)
        if not response.isclosed():
            self.close()  # discard the rest of the response
        return response.status, text.decode("utf-8", "replace")

    def new_connection(self) -> http.client.HTTPConnection:
        """Return a connection that is not open yet."""
        if self.context:
            return http.client.HTTPSConnection(self.host, self.port, timeout=TIMEOUT, context=self.context)
        return http.client.HTTPConnection(self.host, self.port, timeout=TIMEOUT)

    def close(self) -> None:
        """Close the connection."""
        if self.connection:
            self.connection.close()
        self.connection = None
