"""A client of etcd's JSON gateway (etcd's documentation, "gRPC gateway")."""

import base64
import http.client
import json
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_node.base.copy_source import tls_context
from cluster_node.base.errors import RefusedError

SETTINGS = "/etc/cluster/etcd/settings.json"  # of this node, written by role etcd
CLIENT_PORT, PEER_PORT = 2379, 2380
SECONDS, SNAPSHOT_SECONDS = 5.0, 600.0
ROOT = "root"
INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED = 3, 7, 16  # gRPC's documentation, "Status codes"
LOGIN_NEEDED = (INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED)
WITHOUT_ACCOUNTS = "authentication is not enabled"


class EtcdError(RefusedError):
    """A request failed. `code` is the gRPC status, or -1 if the member did not answer."""

    def __init__(self, reason: str, code: int = -1) -> None:
        super().__init__(reason)
        self.code = code


class Client:
    """A client of the member named `node`. `settings` are the settings of the node that runs this program."""

    def __init__(self, settings: Mapping[str, Any], node: str) -> None:
        self.settings, self.node, self.token = settings, node, ""

    def call(self, path: str, seconds: float = SECONDS, **fields: object) -> dict[str, Any]:
        """Return the answer to a request, such as kv/range. Raises EtcdError."""
        connection = self.connection(seconds)
        try:
            answer = self.request(connection, path, fields)
            text = answer.read().decode()
        except (OSError, http.client.HTTPException) as error:
            raise EtcdError(f"etcd on {self.node} does not answer: {error}") from error
        finally:
            connection.close()
        document: dict[str, Any] = json.loads(text) if text.startswith("{") else {"error": text.strip()}
        if answer.status != http.HTTPStatus.OK:
            # etcd uses the key `error` on Debian 12, and `message` on Debian 13.
            reason = document.get("error") or document.get("message") or answer.reason
            raise EtcdError(f"etcd on {self.node}: {reason}", document.get("code", -1))
        return document

    def connection(self, seconds: float) -> http.client.HTTPConnection:
        """Return a connection. It is opened by the first request."""
        address, context = self.settings["addresses"][self.node], tls_context(self.settings)
        return http.client.HTTPSConnection(address, CLIENT_PORT, timeout=seconds, context=context)

    def request(
        self, connection: http.client.HTTPConnection, path: str, fields: Mapping[str, object]
    ) -> http.client.HTTPResponse:
        """Send a request, and return the answer, which is not read yet."""
        headers = {"Authorization": self.token} if self.token else {}
        connection.request("POST", f"/v3/{path}", json.dumps(fields), headers)
        return connection.getresponse()

    def snapshot(self) -> Iterator[bytes]:
        """Yield the parts of the member's data file, then its digest. Raises EtcdError."""
        connection = self.connection(SNAPSHOT_SECONDS)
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
        try:
            login = self.call("auth/authenticate", name=account, password=password or self.settings["password"])
        except EtcdError as error:
            if WITHOUT_ACCOUNTS not in str(error):
                raise
        else:
            self.token = login["token"]

    def has_quorum(self, seconds: float = SECONDS) -> bool:
        """Return whether the member votes and reaches a majority.

        No login is needed: a member without a majority fails before it checks the login.
        """
        try:
            self.call("kv/range", seconds, key=encoded("health"))
        except EtcdError as error:
            return error.code in LOGIN_NEEDED
        return True

    def leads(self) -> bool:
        """Return whether the member is the leader."""
        status = self.call("maintenance/status")
        return bool(status.get("leader") == status["header"]["member_id"])

    def size(self) -> int:
        """Return the size of the member's data file in bytes."""
        return int(self.call("maintenance/status").get("dbSize", 0))


def encoded(text: str) -> str:
    """Return a key or value as the gateway expects it."""
    return base64.b64encode(text.encode()).decode()


def end_of(prefix: str) -> str:
    """Return the first key after all keys with this prefix (etcd's documentation, "API reference", range_end)."""
    return prefix[:-1] + chr(ord(prefix[-1]) + 1)
