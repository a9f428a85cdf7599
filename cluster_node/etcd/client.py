"""A client for etcd's JSON gateway (see etcd's documentation, "gRPC gateway")."""

import base64
import http.client
import json
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_node.base.copy_source import tls_context
from cluster_node.base.errors import RefusedError

SETTINGS = "/etc/cluster/etcd/settings.json"  # this node's settings, written by role etcd
DEFAULT_PORT = 2379
TIMEOUT, SNAPSHOT_TIMEOUT = 5.0, 600.0
SLOW_BYTES_PER_SECOND = 2_000_000
ROOT = "root"
INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED = 3, 7, 16  # gRPC's documentation, "Status codes"
AUTH_ERROR_CODES = (INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED)
AUTH_DISABLED_MESSAGE = "authentication is not enabled"
Version = tuple[int, ...]


class EtcdError(RefusedError):
    """A request failed. `code` is the gRPC status, or -1 if the member did not respond."""

    def __init__(self, reason: str, code: int = -1) -> None:
        super().__init__(reason)
        self.code = code


class Client:
    """A client for the member named `node`. `settings` are those of the local node, not of that member."""

    def __init__(self, settings: Mapping[str, Any], node: str) -> None:
        self.settings, self.node, self.token = settings, node, ""

    def call(self, path: str, seconds: float = TIMEOUT, **fields: object) -> dict[str, Any]:
        """Send a request to an API path such as kv/range, and return the response. Raises EtcdError."""
        connection = self.connection(seconds)
        try:
            response = self.request(connection, path, fields)
            text = response.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as error:
            raise EtcdError(f"etcd on {self.node} does not answer: {error}") from error
        finally:
            connection.close()
        document: dict[str, Any] = json.loads(text) if text.startswith("{") else {"error": text.strip()}
        if response.status != http.HTTPStatus.OK:
            # etcd uses the key `error` on Debian 12, and `message` on Debian 13.
            reason = document.get("error") or document.get("message") or response.reason
            raise EtcdError(f"etcd on {self.node}: {reason}", document.get("code", -1))
        return document

    def connection(self, seconds: float) -> http.client.HTTPConnection:
        """Return a connection that is not open yet. The first request opens it."""
        address, context = self.settings["addresses"][self.node], tls_context(self.settings)
        return http.client.HTTPSConnection(address, client_port(self.settings), timeout=seconds, context=context)

    def request(
        self, connection: http.client.HTTPConnection, path: str, fields: Mapping[str, object]
    ) -> http.client.HTTPResponse:
        """Send a request, and return the response without reading its body."""
        headers = {"Authorization": self.token} if self.token else {}
        connection.request("POST", f"/v3/{path}", json.dumps(fields), headers)
        return connection.getresponse()

    def snapshot(self) -> Iterator[bytes]:
        """Yield the member's data file in chunks, followed by the file's digest. Raises EtcdError."""
        connection = self.connection(SNAPSHOT_TIMEOUT)
        try:
            for line in self.request(connection, "maintenance/snapshot", {}):
                part = json.loads(line)
                if "error" in part:
                    raise EtcdError(f"etcd on {self.node}: {part['error'].get('message')}")
                yield base64.b64decode(part["result"].get("blob", ""))
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise EtcdError(f"the snapshot from {self.node} was interrupted: {error}") from error
        finally:
            connection.close()

    def log_in(self, account: str = ROOT, password: str = "") -> None:
        """Log in, unless authentication is not enabled yet. The default password is root's. Raises EtcdError."""
        self.token = ""  # a token that has become invalid would make the login fail
        try:
            login = self.call("auth/authenticate", name=account, password=password or self.settings["password"])
        except EtcdError as error:
            if AUTH_DISABLED_MESSAGE not in str(error):
                raise
        else:
            self.token = login["token"]

    def has_quorum(self, seconds: float = TIMEOUT) -> bool:
        """Return whether the member is a voting member and can reach a majority.

        No login is needed. A member without a majority rejects the request before it checks the login. An
        authentication error therefore proves that the member has a majority.
        """
        try:
            self.call("kv/range", seconds, key=encoded("health"))
        except EtcdError as error:
            return error.code in AUTH_ERROR_CODES
        return True

    def versions(self) -> tuple[Version, Version] | None:
        """Return the version of the member and that of its cluster, or None if the member does not respond."""
        connection = self.connection(TIMEOUT)
        try:
            connection.request("GET", "/version")
            document = json.load(connection.getresponse())
        except (OSError, ValueError, http.client.HTTPException):
            return None
        finally:
            connection.close()
        return parse_version(document["etcdserver"]), parse_version(document["etcdcluster"])

    def is_leader(self) -> bool:
        """Return whether the member is the leader."""
        status = self.call("maintenance/status")
        return bool(status.get("leader") == status["header"]["member_id"])

    def size(self) -> int:
        """Return the size of the member's data file in bytes."""
        return int(self.call("maintenance/status").get("dbSize", 0))


def client_port(settings: Mapping[str, Any]) -> int:
    """Return the port for clients. The members use the next one."""
    return int(settings.get("port", DEFAULT_PORT))


def time_limit(size: int) -> float:
    """Return the seconds that etcd gets to read or rewrite a data file of `size` bytes, even on a slow disk."""
    return 600 + size / SLOW_BYTES_PER_SECOND


def parse_version(text: str) -> Version:
    """Return the major and minor number of a version. The result is empty for "not_decided"."""
    return tuple(int(part) for part in text.split(".")[:2] if part.isdigit())


def encoded(text: str) -> str:
    """Return a key or value in base64, as the gateway expects it."""
    return base64.b64encode(text.encode()).decode()


def end_of(prefix: str) -> str:
    """Return the first key after all keys with this prefix (etcd's documentation, "API reference", range_end)."""
    return prefix[:-1] + chr(ord(prefix[-1]) + 1)
