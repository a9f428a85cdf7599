"""TCP connections that only test whether an address answers."""

import errno
import select
import socket
from contextlib import suppress
from dataclasses import dataclass

Target = tuple[str, int]  # an IP address and a port
PATIENCE = 4  # rounds after which a probe is lost
ANSWERS = (0, errno.ECONNREFUSED, errno.ECONNRESET)  # results of a connection attempt that came from its target


def target_of(text: str) -> Target:
    """Return the address and the port in a text such as "10.0.0.1:80" or "fd00::1:80"."""
    address, _, port = text.rpartition(":")
    return address, int(port)


@dataclass(eq=False)
class Probe:
    """One connection attempt. `age` is the number of rounds since it began."""

    target: Target
    age: int = 0
    answered: bool = False


class Prober:
    """Sends probes without waiting for them. The kernel of a target answers, unless the port's queue is full."""

    def __init__(self) -> None:
        self.waiting: dict[Probe, socket.socket] = {}

    def send(self, target: Target) -> Probe:
        """Begin a connection, and return its probe."""
        probe = Probe(target)
        with suppress(OSError):  # for example, there is no route: the probe is lost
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
        """Mark the probes that got an answer, and close those that are over. A refusal is an answer, too."""
        for probe, connection in list(self.waiting.items()):
            is_over = is_ready(connection, select.POLLOUT)
            if is_over:
                probe.answered = connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) in ANSWERS
            if is_over or probe.age >= PATIENCE:
                self.waiting.pop(probe).close()


def is_ready(connection: socket.socket, event: int) -> bool:
    """Return whether a socket has an event of poll(2), or an error."""
    poll = select.poll()
    poll.register(connection, event)
    return bool(poll.poll(0))
