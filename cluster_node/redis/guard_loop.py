"""Check this node's server periodically. Both replica_guard.py and site_guard.py use this loop."""

import time
from collections.abc import Callable
from contextlib import suppress

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import Connection
from cluster_node.redis.settings import Settings


def check_forever(
    settings: Settings, check: Callable[[Connection], None], period: float, notify: Callable[[], None]
) -> None:
    """Call `check` with a connection to the server every `period` seconds. Reconnect after errors.

    `notify` is called in each round, also while the server is down.
    """
    while True:
        notify()
        with (
            suppress(OSError, RefusedError),
            Connection(settings.login, settings.address, settings.port) as server,
        ):
            while True:
                check(server)
                notify()
                time.sleep(period)
        time.sleep(period)
