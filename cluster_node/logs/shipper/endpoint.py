"""The HTTP connection to an endpoint, and readable messages for its errors."""

import base64
import http.client
import socket
import ssl
import urllib.parse
from collections.abc import Mapping

from cluster_node.logs.shipper.protocol import Settings

TIMEOUT = 30  # seconds for an answer
MAX_ANSWER_BYTES = 16 * 2**20  # the rest of an answer is not read
MAX_SHOWN_CHARACTERS = 200  # an error message shows at most this much of an answer
PORTS = {"https": 443, "http": 80}
MEANINGS = {
    401: "the password, key or token is wrong",
    403: "writing is not permitted",
    429: "it is overloaded",
}


class NotAcceptedError(Exception):
    """An endpoint did not accept a request, which must be sent again. The message states the reason."""


def error_text(status: int, text: str) -> str:
    """Return the meaning of an answer that is not a success."""
    answer = " ".join(text.split())[:MAX_SHOWN_CHARACTERS]
    return f"{MEANINGS.get(status, 'it answers')} ({status}{': ' + answer if answer else ''})"


def reason(error: Exception) -> str:
    """Return the reason of a failed connection."""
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


def authorization(kind: str, user: str, secret: str) -> dict[str, str]:
    """Return the header for authentication (RFC 7617, RFC 6750; Elasticsearch API keys)."""
    if kind == "basic":
        return {"Authorization": "Basic " + base64.b64encode(f"{user}:{secret}".encode()).decode()}
    return {"Authorization": f"{kind} {secret}"} if kind else {}


def tls_context(authority: str) -> ssl.SSLContext:
    """Return a context that trusts only this private authority, or the public ones if `authority` is empty.

    Python 3.13 refuses authorities without a key usage extension (RFC 5280 section 4.2.1.3). Private authorities,
    such as those that Elasticsearch creates, often lack it. So strict verification is turned off for them.
    """
    context = ssl.create_default_context(cafile=authority or None)
    if authority:
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


class Endpoint:
    """An endpoint with its connection.

    Args:
        settings: The endpoint's `url`, `ca` (file of its authority), `authorization` (the scheme) and `user`.
        secret: The password, key or token.
        headers: The additional HTTP headers that the endpoint's protocol needs.
    """

    def __init__(self, settings: Settings, secret: str, headers: Mapping[str, str]) -> None:
        url = urllib.parse.urlsplit(settings["url"])
        self.host, self.port = url.hostname or "", url.port or PORTS[url.scheme]
        self.path = url.path.rstrip("/")
        self.headers = {**authorization(settings["authorization"], settings["user"], secret), **headers}
        self.context = tls_context(settings["ca"]) if url.scheme == "https" else None
        self.connection: http.client.HTTPConnection | None = None

    def post(self, path: str, body: bytes, kind: str) -> tuple[int, str]:
        """Return the status and the text of the answer. Raise NotAcceptedError if there is none."""
        reused = self.connection is not None
        try:
            return self.request(path, body, kind)
        except (OSError, http.client.HTTPException) as error:
            self.close()
            if not reused or not isinstance(error, ConnectionError | http.client.BadStatusLine):
                raise NotAcceptedError(reason(error)) from error
        return self.post(path, body, kind)  # the endpoint had closed the idle connection

    def request(self, path: str, body: bytes, kind: str) -> tuple[int, str]:
        """Send a request and return the answer."""
        if self.connection is None:
            self.connection = self.new_connection()
        self.connection.request("POST", self.path + path, body, {**self.headers, "Content-Type": kind})
        answer = self.connection.getresponse()
        text = answer.read(MAX_ANSWER_BYTES)
        if not answer.isclosed():
            self.close()  # the rest of the answer is not needed
        return answer.status, text.decode("utf-8", "replace")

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
