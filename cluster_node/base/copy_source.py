"""A client for nodes that provide copies of databases (role backup_source) or of files (role backup_files)."""

import http.client
import json
import ssl
import time
import urllib.parse
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_node.base.errors import RefusedError

# The time limits are long because a copy only gets the CPU time that the node's other services do not use.
ANSWER_SECONDS, STREAM_SECONDS, COPY_SECONDS = 30.0, 600.0, 6 * 3600.0
CHUNK = 1 << 20
BUSY, RETRY_SECONDS = 409, 3.0  # with this HTTP status, a node is busy sending a copy to another client


class SourceError(RefusedError):
    """A request failed. `code` is the HTTP status, or 0 if the node did not answer."""

    def __init__(self, reason: str, code: int = 0) -> None:
        super().__init__(reason)
        self.code = code


class CopySource:
    """A client for one node.

    Args:
        settings: The `port` of the service, the directory with this client's `certificate`, and the file with the
            certificate `authority`.
        node: The `name` and `address` of the node.
    """

    def __init__(self, settings: Mapping[str, Any], node: Mapping[str, str]) -> None:
        self.settings, self.name, self.address = settings, node["name"], node["address"]

    def ask(self, path: str, seconds: float = ANSWER_SECONDS, **parameters: object) -> Any:
        """Return a JSON document. Raises SourceError."""
        answer = self.request(path, seconds, parameters)
        try:
            return json.loads(answer.read())
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise SourceError(f"{self.name}: {error}") from error

    def stream(
        self, path: str, seconds: float = STREAM_SECONDS, **parameters: object
    ) -> Iterator[memoryview] | None:
        """Return the chunks of a stream, or None if the node has nothing to send.

        `seconds` is how long to wait for data. Raises SourceError, either now or while the stream is read.
        """
        answer = self.request(path, seconds, parameters)
        return None if answer.getheader("Content-Type") == "application/json" else self.chunks(answer)

    def copy(self, **parameters: object) -> Iterator[memoryview]:
        """Return the chunks of a copy of the database. Waits while the node sends one to another client."""
        deadline = time.monotonic() + COPY_SECONDS
        while True:
            try:
                return self.stream("/copy", STREAM_SECONDS, **parameters) or iter(())
            except SourceError as error:
                if error.code != BUSY or time.monotonic() > deadline:
                    raise
                time.sleep(RETRY_SECONDS)

    def copy_error(self, run: str) -> str:
        """Return what the node reports about an interrupted copy, to be appended to an error."""
        try:
            return f"; the node reports: {self.ask('/made', run=run).get('why', 'no error')}"
        except SourceError:
            return ""

    def chunks(self, answer: http.client.HTTPResponse) -> Iterator[memoryview]:
        """Yield the chunks of a response. They share one buffer, so each chunk overwrites the previous one."""
        buffer = memoryview(bytearray(CHUNK))
        try:
            while count := answer.readinto(buffer):
                yield buffer[:count]
        except (OSError, http.client.HTTPException) as error:
            raise SourceError(f"the stream from {self.name} was interrupted: {error}") from error

    def request(self, path: str, seconds: float, parameters: Mapping[str, object]) -> http.client.HTTPResponse:
        """Return a successful answer. Raises SourceError."""
        connection = http.client.HTTPSConnection(
            self.address, self.settings["port"], timeout=seconds, context=tls_context(self.settings)
        )
        try:
            connection.request("GET", f"{path}?{urllib.parse.urlencode(parameters)}")
            answer = connection.getresponse()
            if answer.status != http.HTTPStatus.OK:
                reason = json.loads(answer.read() or b"{}").get("why", answer.reason)
                raise SourceError(f"{self.name}: {reason}", answer.status)
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise SourceError(f"{self.name} does not answer: {error}") from error
        return answer


def tls_context(settings: Mapping[str, Any]) -> ssl.SSLContext:
    """Return TLS settings that trust the cluster's authority and present this node's certificate."""
    context = ssl.create_default_context(cafile=settings["authority"])
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.load_cert_chain(f"{settings['certificate']}/cert.pem", f"{settings['certificate']}/key.pem")
    return context
