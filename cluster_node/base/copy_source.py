"""A client for nodes that send "copies": backups of databases (role backup_source) or files (backup_files)."""

import http.client
import json
import socket
import ssl
import time
import urllib.parse
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_node.base.errors import RefusedError

# The time limits are long because a copy can be slow: it gets only the CPU time that the sending node's services
# do not need.
RESPONSE_TIMEOUT, STREAM_TIMEOUT, COPY_TIMEOUT = 30.0, 600.0, 6 * 3600.0
KEEPALIVE_SECONDS = 15
CHUNK_SIZE = 1 << 20
STATUS_BUSY, RETRY_SECONDS = 409, 3.0  # HTTP status 409 means that the node is sending a copy to another client


class SourceError(RefusedError):
    """Raised if a request fails. `code` is the HTTP status, or 0 if the node did not respond."""

    def __init__(self, reason: str, code: int = 0) -> None:
        super().__init__(reason)
        self.code = code


class CopySource:
    """A client for one node.

    Args:
        settings: A mapping with the keys `port` (the service's port), `certificate` (the directory with this
            client's certificate) and `authority` (the CA certificate file).
        node: The `name` and `address` of the node.
    """

    def __init__(self, settings: Mapping[str, Any], node: Mapping[str, str]) -> None:
        self.settings, self.name, self.address = settings, node["name"], node["address"]

    def get_json(self, path: str, seconds: float = RESPONSE_TIMEOUT, **parameters: object) -> Any:
        """Request a JSON document, and return it. Raises SourceError."""
        response = self.request(path, seconds, parameters)
        try:
            return json.loads(response.read())
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise SourceError(f"{self.name}: {error}") from error

    def stream(
        self, path: str, seconds: float = STREAM_TIMEOUT, **parameters: object
    ) -> Iterator[memoryview] | None:
        """Return the chunks of a stream, or None if the node has nothing to send.

        `seconds` is how long to wait for data. Raises SourceError, either now or while the stream is read.
        """
        response = self.request(path, seconds, parameters)
        return None if response.getheader("Content-Type") == "application/json" else self.chunks(response)

    def post(self, path: str, document: Mapping[str, Any], **parameters: object) -> Iterator[memoryview]:
        """Send a JSON document, and return the chunks of the reply, which may begin late. Raises SourceError."""
        return self.chunks(self.request(path, COPY_TIMEOUT, parameters, json.dumps(document).encode()))

    def copy(self, **parameters: object) -> Iterator[memoryview]:
        """Return the chunks of a copy of the database. If the node is sending another copy, wait for it."""
        deadline = time.monotonic() + COPY_TIMEOUT
        while True:
            try:
                return self.stream("/copy", STREAM_TIMEOUT, **parameters) or iter(())
            except SourceError as error:
                if error.code != STATUS_BUSY or time.monotonic() > deadline:
                    raise
                time.sleep(RETRY_SECONDS)

    def copy_error(self, run_id: str) -> str:
        """Return the node's explanation of an interrupted copy, as a suffix for an error message."""
        try:
            return f"; the node reports: {self.get_json('/made', run=run_id).get('why', 'no error')}"
        except SourceError:
            return ""

    def chunks(self, response: http.client.HTTPResponse) -> Iterator[memoryview]:
        """Yield the chunks of a response. They share one buffer, so each chunk overwrites the previous one."""
        buffer = memoryview(bytearray(CHUNK_SIZE))
        try:
            while count := response.readinto(buffer):
                yield buffer[:count]
        except (OSError, http.client.HTTPException) as error:
            raise SourceError(f"the stream from {self.name} was interrupted: {error}") from error

    def request(
        self, path: str, seconds: float, parameters: Mapping[str, object], body: bytes | None = None
    ) -> http.client.HTTPResponse:
        """Send a request, and return the response. Raises SourceError unless the request succeeds."""
        connection = http.client.HTTPSConnection(
            self.address, self.settings["port"], timeout=seconds, context=tls_context(self.settings)
        )
        try:
            connection.request("POST" if body else "GET", f"{path}?{urllib.parse.urlencode(parameters)}", body)
            if body:
                notice_dead_peer(connection.sock)
            response = connection.getresponse()
            if body and connection.sock:
                connection.sock.settimeout(STREAM_TIMEOUT)
            if response.status != http.HTTPStatus.OK:
                reason = json.loads(response.read() or b"{}").get("why", response.reason)
                raise SourceError(f"{self.name}: {reason}", response.status)
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise SourceError(f"{self.name} does not answer: {error}") from error
        return response


def notice_dead_peer(connection: socket.socket) -> None:
    """Let a connection fail within minutes if the other node is gone, however long its time limit is."""
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL):
        connection.setsockopt(socket.IPPROTO_TCP, option, KEEPALIVE_SECONDS)


def tls_context(settings: Mapping[str, Any]) -> ssl.SSLContext:
    """Return TLS settings that trust the cluster's CA and present this node's certificate."""
    context = ssl.create_default_context(cafile=settings["authority"])
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.load_cert_chain(f"{settings['certificate']}/cert.pem", f"{settings['certificate']}/key.pem")
    return context
