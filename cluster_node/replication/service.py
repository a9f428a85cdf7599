"""Start and stop this node's server, and connect to it."""

import time
from contextlib import suppress

import pymysql

from cluster_node.base.commands import systemctl
from cluster_node.base.data_unit import last_log_lines
from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.replication import paths
from cluster_node.replication.engines import engine

START_SECONDS = 1800  # crash recovery of a large database can take this long
# Client errors for a server that is unreachable, or that exited during the query (MySQL's manual, "Client Error
# Message Reference").
UNAVAILABLE_ERRORS = (2003, 2006, 2013)


def connect(seconds: float = 60) -> Server:
    """Return a connection as root. `seconds` is the time limit for each statement."""
    return Server(seconds=seconds)


def start() -> None:
    """Start the server read-only. A replica resumes replicating from its previous source. Raises RefusedError."""
    if paths.is_empty():
        raise RefusedError("the server cannot start, because this node has no data")
    systemctl("daemon-reload")
    systemctl("enable", engine().unit)
    systemctl("reset-failed", engine().unit)
    result = systemctl("start", engine().unit)
    if result.returncode != 0:
        raise RefusedError(f"the server failed to start: {result.stderr.strip()}\n{last_messages()}")
    if not engine().is_configured(wait_for_connection()):
        systemctl("restart", engine().unit)
        wait_for_connection()


def restart() -> None:
    """Restart a server that still uses the package's configuration, so that it loads the cluster's settings."""
    systemctl("daemon-reload")
    shut_down()
    result = systemctl("restart", engine().unit)
    if result.returncode != 0:
        reason = f"{result.stderr.strip()}\n{last_messages()}"
        raise RefusedError(f"the server failed to start with the cluster's configuration: {reason}")


def shut_down() -> None:
    """Shut the server down cleanly. This bypasses systemd, whose timeout may be too short to flush the data."""
    with suppress(pymysql.OperationalError):  # the server closes the connection
        connect().execute("SHUTDOWN")
    while unit_state() in ("active", "deactivating"):
        time.sleep(0.2)


def kill() -> None:
    """Kill the server instead of shutting it down.

    During a clean shutdown, the server could tell clients that their commits have succeeded, although no replica
    has acknowledged those commits.
    """
    systemctl("kill", "--signal=KILL", engine().unit)
    systemctl("stop", engine().unit)  # otherwise systemd would start it again
    systemctl("reset-failed", engine().unit)


def unit_state() -> str:
    """Return the state of the server's unit, such as "active"."""
    return systemctl("is-active", engine().unit).stdout.strip()


def wait_for_connection(seconds: float = START_SECONDS) -> Server:
    """Wait for the server, and return a connection. Raises RefusedError on a timeout or if the server exits."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return connect()
        except pymysql.MySQLError as error:
            if time.monotonic() > deadline or unit_state() in ("failed", "inactive"):
                raise RefusedError(f"the server does not answer: {error.args[-1]}\n{last_messages()}") from error
            time.sleep(0.2)


def last_messages() -> str:
    """Return the server's last messages from the journal."""
    return last_log_lines(engine().unit)
