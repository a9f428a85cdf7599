"""Delay the packets of a netfilter queue. The arguments are the queue number and the delay in milliseconds.

The packets stay in the kernel, and keep their order. This program is used instead of netem, because the kernels of
small virtual machines often lack the queueing discipline that netem needs.
"""

import sys
import time
from collections import deque

from cluster_node.distance.packet_queue import PacketQueue

# Waking up for a packet costs more CPU time than handling the packet. Under load, the program therefore wakes up
# only once per "round", and handles several packets together. A round lasts this fraction of the delay, but at
# most MAX_ROUND_SECONDS. A packet can be released up to two rounds later than it is due.
ROUND_FRACTION = 0.05
MAX_ROUND_SECONDS = 0.001


class Schedule:
    """The times at which the waiting packets are due for release. All times are in seconds."""

    def __init__(self, delay: float) -> None:
        self.delay = delay
        self.waiting: deque[tuple[float, int]] = deque()

    def add(self, packet: int, now: float) -> None:
        """Record that all packets up to this ID have arrived."""
        self.waiting.append((now + self.delay, packet))

    def pop_due(self, now: float) -> int | None:
        """Remove the packets that have waited long enough, and return the last ID, or None if no packet is due."""
        packet = None
        while self.waiting and self.waiting[0][0] <= now:
            _, packet = self.waiting.popleft()
        return packet

    def seconds_to_next(self, now: float) -> float | None:
        """Return the time until the next packet is due, or None if no packet is waiting."""
        return max(0.0, self.waiting[0][0] - now) if self.waiting else None


def forward(queue: PacketQueue, delay: float) -> None:
    """Accept each packet `delay` seconds after its arrival. Does not return."""
    schedule, round_seconds = Schedule(delay), min(delay * ROUND_FRACTION, MAX_ROUND_SECONDS)
    while True:
        arrived = queue.receive_latest_id(schedule.seconds_to_next(time.monotonic()))
        now = time.monotonic()
        if arrived is not None:
            schedule.add(arrived, now)
        if (due := schedule.pop_due(now)) is not None:
            queue.accept_up_to(due)
        if (remaining := now + round_seconds - time.monotonic()) > 0:
            time.sleep(remaining)


def main() -> int:
    """Delay packets until the process is stopped. Return 1 if the queue cannot be opened."""
    number, milliseconds = int(sys.argv[1]), float(sys.argv[2])
    try:
        queue = PacketQueue(number)
    except OSError as error:
        print(f"cannot open netfilter queue {number} (kernel module nfnetlink_queue): {error}", file=sys.stderr)
        return 1
    forward(queue, milliseconds / 1000)
    return 0
