"""Send requests to the S3 gateway, signed with AWS Signature Version 4."""

import hashlib
import hmac
import http.client
import ssl
import time
from contextlib import closing
from dataclasses import dataclass

from cluster_node.base.errors import RefusedError
from cluster_node.ceph.tools import GATEWAY_PORT, Row

AUTHORITY = "/etc/cluster/certificates/ca.pem"


@dataclass(frozen=True)
class Client:
    """An account at a gateway. `authority` is the file with the root certificate."""

    host: str
    port: int
    access_key: str = ""
    secret_key: str = ""
    authority: str = AUTHORITY
    seconds: float = 60

    def request(self, method: str, path: str, body: bytes = b"") -> tuple[int, bytes]:
        """Return the status and the body of the reply. `path` must need no escapes. Raises OSError."""
        context = ssl.create_default_context(cafile=self.authority)
        connection = http.client.HTTPSConnection(self.host, self.port, timeout=self.seconds, context=context)
        try:
            with closing(connection):
                connection.request(method, path, body, self.headers(method, path, body) if self.access_key else {})
                reply = connection.getresponse()
                return reply.status, reply.read()
        except http.client.HTTPException as error:
            raise OSError(str(error)) from error

    def demand(self, method: str, path: str, body: bytes = b"") -> bytes:
        """Return the body of a successful reply. Raises RefusedError for any other."""
        status, text = self.request(method, path, body)
        if status >= http.client.MULTIPLE_CHOICES:
            code = text.decode(errors="replace").partition("<Code>")[2].partition("<")[0]
            raise RefusedError(f"the gateway answered {method} {path} with {status} {code}")
        return text

    def headers(self, method: str, path: str, body: bytes) -> dict[str, str]:
        """Return the headers that sign a request."""
        now, digest = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256(body).hexdigest()
        headers = {"host": f"{self.host}:{self.port}", "x-amz-content-sha256": digest, "x-amz-date": now}
        scope, names = f"{now[:8]}/default/s3/aws4_request", ";".join(headers)
        lines = (
            method,
            *path.partition("?")[::2],
            *(f"{key}:{it}" for key, it in headers.items()),
            "",
            names,
            digest,
        )
        text = f"AWS4-HMAC-SHA256\n{now}\n{scope}\n" + hashlib.sha256("\n".join(lines).encode()).hexdigest()
        key = f"AWS4{self.secret_key}".encode()
        for part in (*scope.split("/"), text):
            key = hmac.digest(key, part.encode(), "sha256")
        fields = f"Credential={self.access_key}/{scope}, SignedHeaders={names}, Signature={key.hex()}"
        return {**headers, "authorization": f"AWS4-HMAC-SHA256 {fields}"}


def answers(settings: Row) -> bool:
    """Return whether this node's gateway answers."""
    try:
        return Client(settings["gateway"], GATEWAY_PORT, seconds=3).request("GET", "/swift/healthcheck")[0] == 200
    except OSError:
        return False
