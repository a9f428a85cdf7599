"""Send probes. A probe is a TCP connection that only tests whether an address responds."""

import errno
import select
import socket
from contextlib import suppress
from dataclasses import dataclass

Target = tuple[str, int]  # an IP address and a port
TIMEOUT_ROUNDS = 4  # a probe counts as lost after this many rounds without a reply
REPLY_CODES = (0, errno.ECONNREFUSED, errno.ECONNRESET)  # these results show that the target has responded


def parse_target(text: str) -> Target:
    """Return the address and the port in a string such as "10.0.0.1:80" or "fd00::1:80"."""
    address, _, port = text.rpartition(":")
    return address, int(port)


@dataclass(eq=False)
class Probe:
    """One connection attempt. `age` is the number of rounds since it began."""

    target: Target
    age: int = 0
    answered: bool = False


class Prober:
    """Sends probes without waiting for replies.

    The reply comes from the target's kernel, so even a busy target replies, unless its listen queue is full.
    """

    def __init__(self) -> None:
        self.waiting: dict[Probe, socket.socket] = {}

    def send(self, target: Target) -> Probe:
        """Start a connection attempt, and return its probe."""
        probe = Probe(target)
        with suppress(OSError):  # after an error, such as a missing route, the probe counts as lost
            connection = socket.socket(socket.AF_INET6 if ":" in target[0] else socket.AF_INET)
            connection.setblocking(False)
            try:
                connection.connect(target)
            except BlockingIOError:
                pass
            except OSError:
                connection.close()
                raise
            self.waiting[probe] = connection
        return probe

    def collect(self) -> None:
        """Mark the answered probes, and close finished and expired ones. A refusal also counts as a reply."""
        for probe, connection in list(self.waiting.items()):
            is_finished = is_ready(connection, select.POLLOUT)
            if is_finished:
                probe.answered = connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) in REPLY_CODES
            if is_finished or probe.age >= TIMEOUT_ROUNDS:
                self.waiting.pop(probe).close()


def is_ready(connection: socket.socket, event: int) -> bool:
    """Return whether a socket has the given poll(2) event, or has an error."""
    poll = select.poll()
    poll.register(connection, event)
    return bool(poll.poll(0))
