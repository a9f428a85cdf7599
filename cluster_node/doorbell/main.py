"""The health check of a database node (`doorbell`), which load balancers request over HTTP every second.

/write returns 200 if the server accepts writes, according to its own view of its role. /read returns 200 if the
server's data lags by at most MAX_LAG_SECONDS. In all other cases, the status is 503. In a database with two sites,
status 200 also requires that cluster-sites.service currently permits this node to serve (see base/site_permit.py).

Usage: doorbell ENGINE/MODE MAX_LAG_SECONDS

systemd opens the port, and passes its socket (sd_listen_fds(3)).
"""

import socket
import sys
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from cluster_node.base.site_permit import is_permitted
from cluster_node.base.watchdog import Watchdog
from cluster_node.doorbell.galera import Galera
from cluster_node.doorbell.group_replication import GroupReplication
from cluster_node.doorbell.mode import Mode, State
from cluster_node.doorbell.replication import MySQLReplication, Replication
from cluster_node.doorbell.server import Server

MODES: dict[str, type[Mode]] = {
    "mariadb/galera": Galera,
    "mysql/group_replication": GroupReplication,
    "mariadb/replication": Replication,
    "mysql/replication": MySQLReplication,
}
INHERITED_SOCKET = 3
MIN_FREE_DISK_BYTES = 64 * 2**20  # the server needs this much free space to shut down cleanly


def main() -> None:
    """Serve requests until the process is stopped."""
    mode, max_lag = sys.argv[1:]
    Handler.mode, Handler.max_lag = MODES[mode](), float(max_lag)
    Handler.database = Server(Handler.mode)
    Listener(socket.socket(fileno=INHERITED_SOCKET), Handler.database).serve_forever()


class Listener(ThreadingHTTPServer):
    """Accepts requests on a socket that is already open."""

    def __init__(self, sock: socket.socket, database: Server) -> None:
        super().__init__(sock.getsockname(), Handler, bind_and_activate=False)
        self.socket.close()
        self.socket, self.database, self.watchdog = sock, database, Watchdog()

    def service_actions(self) -> None:
        """Notify the watchdog, unless a query hangs. This runs after each connection, and twice a second."""
        if not self.database.is_stuck():
            self.watchdog.notify()


def passes_check(mode: Mode, path: str, state: State, max_lag: float) -> bool:
    """Return whether the check at `path` passes. An empty state means that the server did not respond."""
    if not state or not is_permitted(path):
        return False
    if path == "/read":
        return mode.accepts_reads(state, max_lag)
    # Refuse writes if the disk is almost full, so that another node takes over. Also refuse writes just before a
    # switchover, so that the load balancers queue new connections instead of sending them to the old primary.
    ready = int(state["free_bytes"]) >= MIN_FREE_DISK_BYTES and state.get("leaving") != "1"
    return path == "/write" and ready and mode.accepts_writes(state)


class Handler(BaseHTTPRequestHandler):
    """The handler of one health check request."""

    server_version, sys_version = "doorbell", ""
    timeout = 5
    mode: Mode
    database: Server
    max_lag: float

    def do_GET(self) -> None:
        """Respond with the state of the server as text."""
        state = self.database.state()
        text = "".join(f"{name} {value}\n" for name, value in sorted(state.items())) or "no answer\n"
        with suppress(ConnectionError):  # load balancers close the connection after the first line
            self.send(passes_check(self.mode, self.path, state, self.max_lag), text.encode())

    def send(self, accepted: bool, text: bytes) -> None:
        """Send the response: status 200 if `accepted` is true, otherwise 503."""
        self.send_response(200 if accepted else 503)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_: object) -> None:
        """Log nothing, because each load balancer sends a request every second."""
