"""Answer the agent checks of load balancers on the socket that systemd passes.

A load balancer sends the lowest percentage that it accepts, and gets a line such as "80%" (HAProxy's
configuration manual, `agent-check`). The answer never marks a server as down.
"""

import select
import socket
import time
from contextlib import suppress

from cluster_node.base.watchdog import Watchdog
from cluster_node.load_agent.load import Load, pressure_files

SOCKET_DESCRIPTOR = 3
SAMPLE_SECONDS, REQUEST_SECONDS = 1.0, 0.2


def answer(connection: socket.socket, load: Load) -> None:
    """Answer one check. A request that is not a percentage gets no answer, so the weight stays."""
    connection.settimeout(REQUEST_SECONDS)
    if 1 <= (minimum := int(connection.recv(16))) <= 100:
        connection.sendall(f"{load.percent(minimum)}%\n".encode())


def main() -> None:
    """Sample the load, and answer checks in between."""
    listener, watchdog = socket.socket(fileno=SOCKET_DESCRIPTOR), Watchdog()
    listener.setblocking(False)
    load = Load(pressure_files(), time.monotonic())
    while True:
        watchdog.notify()
        if (pause := load.sampled_at + SAMPLE_SECONDS - time.monotonic()) <= 0:
            load.sample(time.monotonic())
        elif select.select([listener], [], [], pause)[0]:
            with suppress(OSError, ValueError), listener.accept()[0] as connection:
                answer(connection, load)
