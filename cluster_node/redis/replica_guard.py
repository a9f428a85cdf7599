"""Stop a replica from acknowledging the writes of a primary that the Sentinels might replace.

This program runs on every node that has a server. It also runs the checks of priority.py and kept_data.py.

If the old primary comes back during a failover, the replicas that still follow it would acknowledge new writes.
The promoted replica would never get these writes. So this program disconnects its replica from an unresponsive
primary early, before the Sentinels consider that primary down. The replica reconnects to that primary only if the
Sentinels do not replace the primary.

To keep the replica disconnected, this program makes it log in with an account that does not exist on the
unresponsive primary. The account exists on all other servers, so the replica can follow a new primary at once.
"""

import time
from functools import partial
from threading import Thread

from cluster_node.base.errors import RefusedError
from cluster_node.base.watchdog import Watchdog
from cluster_node.redis.connection import AnswerError, Connection, UnreachableError
from cluster_node.redis.guard_loop import check_forever
from cluster_node.redis.kept_data import Keeper
from cluster_node.redis.live_settings import ACCOUNT_SETTING, EXCEPT_PREFIX, read_config
from cluster_node.redis.priority import Priority
from cluster_node.redis.sentinels import is_undisputed
from cluster_node.redis.servers import read_state
from cluster_node.redis.settings import Settings

# The sum of these two times must be less than the three seconds after which the Sentinels consider a primary down.
PING_TIMEOUT, PERIOD = 2.0, 0.25


class Pinger:
    """Sends pings to a primary. The connection is reused until it fails."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.address = settings, ""
        self.connection: Connection | None = None

    def ping_fails(self, address: str) -> bool:
        """Return whether a ping gets no reply, or an error reply (for example, because the server's disk is full).

        A refused connection, certificate or login does not count as a failure, because the existing replication
        link might still work. If that link were closed, the replica would be unable to open a new one.
        """
        if address != self.address:
            self.close()
        try:
            if self.connection is None:
                self.connection = Connection(self.settings.login, address, self.settings.port, PING_TIMEOUT)
                self.address = address
            self.connection.call("PING")
        except AnswerError:
            return self.connection is not None  # without a connection, it was the login that failed
        except OSError as error:
            self.close()
            return isinstance(error, TimeoutError | UnreachableError)
        return False

    def close(self) -> None:
        """Close the connection."""
        if self.connection:
            self.connection.close()
        self.connection = None


def check(settings: Settings, server: Connection, pinger: Pinger) -> None:
    """Disconnect this node's server from a failing primary, or allow it to connect again."""
    primary, account = read_state(server).follows, server.call("CONFIG", "GET", ACCOUNT_SETTING)[1]
    if account.startswith(EXCEPT_PREFIX) and account != EXCEPT_PREFIX + primary:
        allow_login(settings, server)
        print(f"{primary or settings.address} is the new primary", flush=True)
    if not primary:
        pinger.close()
    elif account == EXCEPT_PREFIX + primary:
        # Disconnect again: a full sync that was already running needs no new login, so it would continue.
        disconnect_from(server, primary)
        if stays_primary(settings, primary, pinger):
            allow_login(settings, server)
            print(f"reconnecting to {primary}: the Sentinels keep it as the primary", flush=True)
    elif pinger.ping_fails(primary):
        server.call("CONFIG", "SET", ACCOUNT_SETTING, EXCEPT_PREFIX + primary)
        disconnect_from(server, primary)
        print(f"disconnected from {primary} until a majority of the Sentinels keeps or replaces it", flush=True)


def allow_login(settings: Settings, server: Connection) -> None:
    """Make the server log in with its configured account again."""
    server.call("CONFIG", "SET", ACCOUNT_SETTING, read_config(settings.live)[ACCOUNT_SETTING])


def disconnect_from(server: Connection, primary: str) -> None:
    """Close the replication link to this primary, unless the server already follows another primary."""
    if read_state(server).follows == primary:
        server.call("CLIENT", "KILL", "TYPE", "master")


def stays_primary(settings: Settings, primary: str, pinger: Pinger) -> bool:
    """Return whether a primary is healthy and the Sentinels are not replacing it.

    The Sentinels are queried twice, because a vote may still be under way. The ping comes last, because the
    primary can fail again during those queries.
    """
    if not is_undisputed(settings, primary):
        return False
    time.sleep(PERIOD)
    return is_undisputed(settings, primary) and not pinger.ping_fails(primary)


def run(settings: Settings) -> None:
    """Run each check in an endless loop. Each has a thread, so that a slow disk cannot delay a disconnection.

    If a check fails unexpectedly, the program exits, and systemd restarts it.
    """
    watchdog = Watchdog(loops=2)
    checks = (
        (partial(check, settings, pinger=Pinger(settings)), watchdog.notify),
        (Priority(settings).check, watchdog.notify),
        (Keeper(settings).check, lambda: None),  # not watched, because deleting large files can take long
    )
    threads = [
        Thread(target=check_forever, args=(settings, each, PERIOD, notify), daemon=True) for each, notify in checks
    ]
    for thread in threads:
        thread.start()
    while all(thread.is_alive() for thread in threads):
        time.sleep(PERIOD)
    raise RefusedError("a check has failed")
