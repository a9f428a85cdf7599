"""Run a temporary etcd server on a restored snapshot. The server listens only on a Unix socket."""

import base64
import hashlib
import hmac
import http.client
import json
import secrets
import socket
import subprocess
import time
from pathlib import Path

from cluster_node.base.commands import run, stop_process
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for_start
from cluster_node.etcd.client import ROOT, Client, EtcdError, encoded, time_limit

DATA, KEY, LOG = "restored", "key", "log"  # names in the snapshot's directory
SOCKET, PEER = "client:1", "peer:1"  # etcd requires a port number, which becomes part of the socket's name
STOP_TIMEOUT = 60.0
TOKEN_SECONDS = 86400  # the comparison of all keys must not outlast the login
MAX_AUTH_REVISION = 1_000_000  # highest auth revision that `log_in` tries


class SocketConnection(http.client.HTTPConnection):
    """A connection to a socket file."""

    def __init__(self, path: str, seconds: float) -> None:
        super().__init__("localhost", timeout=seconds)
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


class SocketClient(Client):
    """A client of the temporary server."""

    def __init__(self, path: str) -> None:
        super().__init__({}, "this node")
        self.path = path

    def connection(self, seconds: float) -> http.client.HTTPConnection:
        return SocketConnection(self.path, seconds)


class TemporaryServer:
    """Runs a server on a snapshot until the `with` block ends, and provides a client logged in as root."""

    def __init__(self, folder: str, snapshot: str) -> None:
        self.folder, self.snapshot, self.key = Path(folder), snapshot, secrets.token_hex()

    def __enter__(self) -> Client:
        restore(f"{self.folder}/{self.snapshot}", f"{self.folder}/{DATA}")
        (self.folder / KEY).write_text(self.key, encoding="utf-8")
        options = {
            "data-dir": DATA, "quota-backend-bytes": "-1", "logger": "zap", "log-outputs": LOG,
            "listen-client-urls": f"unix://{SOCKET}", "advertise-client-urls": f"unix://{SOCKET}",
            "listen-peer-urls": f"unix://{PEER}", "auth-token": f"jwt,sign-method=HS256,priv-key={KEY},ttl=1h",
        }  # fmt: skip
        args = [f"--{name}={value}" for name, value in options.items()]
        self.process = subprocess.Popen(
            ["etcd", *args], cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
        client = SocketClient(f"{self.folder}/{SOCKET}")
        seconds = time_limit((self.folder / self.snapshot).stat().st_size)
        wait_for_start(self.process, client.has_quorum, seconds, self.describe_start_failure)
        self.log_in(client)
        return client

    def __exit__(self, *_: object) -> None:
        stop_process(self.process, STOP_TIMEOUT)

    def log_in(self, client: Client) -> None:
        """Log in as root without a password, by signing a token with this temporary server's key.

        The token must name the current auth revision (the number of changes to accounts). No request returns that
        number, so the numbers 1, 2, 3, ... are tried one by one.
        """
        for auth_revision in range(1, MAX_AUTH_REVISION):
            client.token = signed_token(self.key, auth_revision)
            try:
                client.call("kv/range", key=encoded("health"))
            except EtcdError as error:
                if error.code < 0:
                    raise
            else:
                return
        raise RefusedError("cannot log in to the temporary server")

    def describe_start_failure(self) -> str:
        """Return why the server did not start, with the last line of its log."""
        log = self.folder / LOG
        lines = log.read_text(encoding="utf-8", errors="replace").splitlines() if log.exists() else []
        return f"etcd does not start on the snapshot: {lines[-1] if lines else 'it wrote no log'}"


def restore(snapshot: str, data_dir: str, *options: str) -> None:
    """Create a data directory from a snapshot. Raises RefusedError if the snapshot is damaged."""
    args = ("snapshot", "restore", snapshot, f"--data-dir={data_dir}", *options)
    try:
        run("env", "ETCDCTL_API=3", "etcdctl", *args)
    except RefusedError as error:
        raise RefusedError(f"the snapshot cannot be used: {str(error).splitlines()[-1]}") from error


def signed_token(key: str, auth_revision: int) -> str:
    """Return a JSON Web Token for root (RFC 7519) that names the given auth revision."""
    claims = {"username": ROOT, "revision": auth_revision, "exp": int(time.time()) + TOKEN_SECONDS}
    content = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "HS256", "typ": "JWT"}, claims))
    signature = hmac.new(key.encode(), content.encode(), hashlib.sha256).digest()
    return f"{content}.{base64url(signature)}"


def base64url(data: bytes) -> str:
    """Encode a part of a token as base64url without padding."""
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()
