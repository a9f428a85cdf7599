"""Send requests to the API of Kubernetes. That takes a fraction of the time that kubectl needs to start."""

import base64
import http.client
import json
import os
import re
import ssl
from http import HTTPStatus
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes.tools import ADMIN_CONF, API_PORT, PKI, Settings, own_address

Object = dict[str, Any]
SECONDS = 10.0


def embedded(kubeconfig: str, key: str) -> bytes:
    """Return the value of a key such as `client-key-data` in the text of a kubeconfig."""
    match = re.search(rf"{key}: (\S+)", kubeconfig)
    return base64.b64decode(match[1]) if match else b""


def context_for(credential: bytes, authority: Path) -> ssl.SSLContext:
    """Return the settings of a client with this certificate and key."""
    context = ssl.create_default_context(cafile=authority)
    with os.fdopen(os.memfd_create("credential"), "wb") as file:
        file.write(credential)
        file.flush()
        context.load_cert_chain(f"/proc/self/fd/{file.fileno()}")
    return context


def admin_credential() -> bytes:
    """Return the certificate and the key of this node's administrator."""
    text = ADMIN_CONF.read_text(encoding="utf-8")
    return embedded(text, "client-certificate-data") + embedded(text, "client-key-data")


class Api:
    """A client of the API at HOST:PORT. All methods raise RefusedError."""

    def __init__(
        self, server: str, seconds: float = SECONDS, credential: bytes = b"", authority: Path = PKI / "ca.crt"
    ) -> None:
        self.server, self.seconds = server, seconds
        try:
            self.context = context_for(credential or admin_credential(), authority)
        except OSError as error:
            raise RefusedError(f"this node has no credentials for the API: {error}") from error

    @classmethod
    def local(cls, settings: Settings, seconds: float = SECONDS) -> "Api":
        """Return a client of this node's server."""
        return cls(f"{own_address(settings)}:{API_PORT}", seconds)

    def call(self, method: str, path: str, body: object = None) -> Object:
        """Return the answer to a request. It is empty if the object to read or delete does not exist."""
        connection = http.client.HTTPSConnection(self.server, timeout=self.seconds, context=self.context)
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        try:
            connection.request(method, path, None if body is None else json.dumps(body), {"Content-Type": kind})
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as error:
            raise RefusedError(f"the API at {self.server} does not answer: {error}") from error
        finally:
            connection.close()
        if response.status == HTTPStatus.NOT_FOUND and method in ("GET", "DELETE"):
            return {}
        answer: Object = json.loads(text) if text.startswith("{") else {"message": text}
        if response.status >= HTTPStatus.MULTIPLE_CHOICES:
            failed = re.findall(r"\[-\](\S+)", text)  # the checks of /readyz
            raise RefusedError(f"the API at {self.server}: {', '.join(failed) or answer.get('message')}")
        return answer

    def items(self, path: str) -> list[Object]:
        """Return a list of objects."""
        return list(self.call("GET", path).get("items") or ())

    def nodes(self) -> dict[str, Object]:
        """Return the nodes by name."""
        return {row["metadata"]["name"]: row for row in self.items("/api/v1/nodes")}


def is_ready(item: Object) -> bool:
    """Return whether a node or a pod is ready."""
    conditions = item["status"].get("conditions", ())
    return any(row["type"] == "Ready" and row["status"] == "True" for row in conditions)
