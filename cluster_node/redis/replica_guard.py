"""Stop a replica from confirming the writes of a primary that may be replaced. This runs beside every server.

If a primary returns while the Sentinels replace it, its replicas would confirm new writes until Sentinel
reconfigures them. The promoted replica would never get these writes. So a replica disconnects from a silent
primary before the Sentinels consider it down, and reconnects only when they keep it.

To stay disconnected, the replica switches to an account that exists on every server except that primary. It can
therefore follow a new primary without delay.
"""

import time

from cluster_node.redis.connection import AnswerError, Connection, UnreachableError
from cluster_node.redis.guard_loop import check_forever
from cluster_node.redis.live_settings import ACCOUNT, EXCEPT
from cluster_node.redis.sentinels import is_undisputed
from cluster_node.redis.servers import read
from cluster_node.redis.settings import Settings

# SILENT_SECONDS + PERIOD must be less than the three seconds after which the Sentinels consider a primary down.
SILENT_SECONDS, PERIOD = 2.0, 0.25


class Pings:
    """Pings to a primary, over one connection while it works."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.address = settings, ""
        self.connection: Connection | None = None

    def fail(self, address: str) -> bool:
        """Return whether a server is silent, or answers a ping with an error, as it does when its disk is full.

        A refused connection, certificate or login does not count: the existing replication link may still work,
        and the replica could not open a new one.
        """
        if address != self.address:
            self.close()
        try:
            if self.connection is None:
                self.connection = Connection(self.settings.login, address, self.settings.port, SILENT_SECONDS)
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


def check(settings: Settings, server: Connection, pings: Pings) -> None:
    """Disconnect this node's server from a failing primary, or allow it to connect again."""
    primary, account = read(server).follows, server.call("CONFIG", "GET", ACCOUNT)[1]
    if account.startswith(EXCEPT) and account != EXCEPT + primary:
        server.call("CONFIG", "SET", ACCOUNT, settings.user)
        print(f"{primary or settings.address} is the new primary", flush=True)
    if not primary:
        pings.close()
    elif account == EXCEPT + primary:
        disconnect_from(server, primary)  # again, because a full sync that began earlier needs no new login
        if stays_primary(settings, primary, pings):
            server.call("CONFIG", "SET", ACCOUNT, settings.user)
            print(f"reconnecting to {primary}: the Sentinels keep it as the primary", flush=True)
    elif pings.fail(primary):
        server.call("CONFIG", "SET", ACCOUNT, EXCEPT + primary)
        disconnect_from(server, primary)
        print(f"disconnected from {primary} until a majority of the Sentinels keeps or replaces it", flush=True)


def disconnect_from(server: Connection, primary: str) -> None:
    """End replication from this primary, unless the server now follows another one."""
    if read(server).follows == primary:
        server.call("CLIENT", "KILL", "TYPE", "master")


def stays_primary(settings: Settings, primary: str, pings: Pings) -> bool:
    """Return whether a primary works and the Sentinels keep it.

    The Sentinels are asked twice, because a vote may still be under way. The ping comes last, because the primary
    can fail again in the meantime.
    """
    if not is_undisputed(settings, primary):
        return False
    time.sleep(PERIOD)
    return is_undisputed(settings, primary) and not pings.fail(primary)


def run(settings: Settings) -> None:
    """Check the server in an endless loop."""
    pings = Pings(settings)
    check_forever(settings, lambda server: check(settings, server, pings), PERIOD)
