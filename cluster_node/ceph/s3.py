"""Send requests to the S3 gateway, signed with AWS Signature Version 4."""

import base64
import hashlib
import hmac
import http.client
import ssl
import time
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache

from cluster_node.base.errors import RefusedError
from cluster_node.ceph.tools import GATEWAY_PORT, Row

AUTHORITY = "/etc/cluster/certificates/ca.pem"
Headers = Mapping[str, str]  # by names in lower case


@dataclass(frozen=True)
class Client:
    """An account at a gateway. `authority` is the file with the root certificate.

    The `path` of a request is already escaped, and the parameters of its query are sorted.
    """

    host: str
    port: int
    access_key: str = ""
    secret_key: str = ""
    authority: str = AUTHORITY
    seconds: float = 60

    def open(
        self, method: str, path: str, body: bytes = b"", headers: Headers | None = None
    ) -> http.client.HTTPResponse:
        """Return the reply, before its body has been read. Raises OSError."""
        context = tls_context(self.authority)
        connection = http.client.HTTPSConnection(self.host, self.port, timeout=self.seconds, context=context)
        signed = self.sign(method, path, body, headers or {}) if self.access_key else {}
        try:
            connection.request(method, path, body, {**signed, "connection": "close"})
            return connection.getresponse()
        except http.client.HTTPException as error:
            connection.close()
            raise OSError(str(error)) from error

    def request(self, method: str, path: str, body: bytes = b"") -> tuple[int, bytes]:
        """Return the status and the body of the reply. Raises OSError."""
        reply = self.open(method, path, body)
        return reply.status, body_of(reply)

    def demand(self, method: str, path: str, body: bytes = b"", headers: Headers | None = None) -> bytes:
        """Return the body of a successful reply. Raises RefusedError for any other."""
        return body_of(successful(self.open(method, path, body, headers), f"{method} {path}"))

    def sign(self, method: str, path: str, body: bytes, own: Headers) -> dict[str, str]:
        """Return the headers of a request, with its signature."""
        now, digest = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256(body).hexdigest()
        headers = {**own, "host": f"{self.host}:{self.port}", "x-amz-content-sha256": digest, "x-amz-date": now}
        if body and "?" in path:  # S3 demands this for some settings of a bucket
            headers["content-md5"] = base64.b64encode(hashlib.md5(body, usedforsecurity=False).digest()).decode()
        scope, names = f"{now[:8]}/default/s3/aws4_request", ";".join(sorted(headers))
        resource, _, query = path.partition("?")
        lines = (
            method,
            resource,
            "&".join(word if "=" in word else f"{word}=" for word in query.split("&") if word),
            *(f"{key}:{' '.join(filter(None, headers[key].split(' ')))}" for key in sorted(headers)),
            "",
            names,
            digest,
        )
        request = "\n".join(lines).encode("latin-1")  # as http.client encodes headers
        text = f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(request).hexdigest()}"
        key = f"AWS4{self.secret_key}".encode()
        for part in (*scope.split("/"), text):
            key = hmac.digest(key, part.encode(), "sha256")
        fields = f"Credential={self.access_key}/{scope}, SignedHeaders={names}, Signature={key.hex()}"
        return {**headers, "authorization": f"AWS4-HMAC-SHA256 {fields}"}


@cache
def tls_context(authority: str) -> ssl.SSLContext:
    """Return a context that trusts only this root certificate."""
    return ssl.create_default_context(cafile=authority)


def body_of(reply: http.client.HTTPResponse) -> bytes:
    """Return the body of a reply, and close it. Raises OSError."""
    try:
        with reply:
            return reply.read()
    except http.client.HTTPException as error:
        raise OSError(str(error)) from error


def successful(reply: http.client.HTTPResponse, request: str) -> http.client.HTTPResponse:
    """Return a successful reply. Raises RefusedError for any other."""
    if reply.status >= http.client.MULTIPLE_CHOICES:
        code = body_of(reply).decode(errors="replace").partition("<Code>")[2].partition("<")[0]
        raise RefusedError(f"the gateway answered {request} with {reply.status} {code}")
    return reply


def answers(settings: Row) -> bool:
    """Return whether this node's gateway answers."""
    try:
        return Client(settings["gateway"], GATEWAY_PORT, seconds=3).request("GET", "/swift/healthcheck")[0] == 200
    except OSError:
        return False
