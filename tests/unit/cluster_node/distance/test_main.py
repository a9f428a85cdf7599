"""The times at which delayed packets are released."""

import pytest

from cluster_node.distance import main
from cluster_node.distance.main import Schedule


def test_a_packet_waits_for_the_delay() -> None:
    schedule = Schedule(10)
    schedule.add(1, now=100)
    assert (schedule.pop_due(109), schedule.seconds_to_next(109)) == (None, 1)
    assert (schedule.pop_due(110), schedule.seconds_to_next(110)) == (1, None)


def test_overdue_packets_are_released_with_one_verdict() -> None:
    schedule = Schedule(10)
    for packet, now in ((2**32 - 1, 100), (3, 101), (9, 108)):  # IDs have 32 bits, and wrap around to 0
        schedule.add(packet, now)
    assert schedule.seconds_to_next(115) == 0
    assert schedule.pop_due(115) == 3
    assert schedule.seconds_to_next(115) == 3


class Simulation:
    """A clock, and a queue at which packets arrive at given times. Raises EOFError after the last packet."""

    def __init__(self, arrivals: list[float]) -> None:
        self.arrivals, self.now, self.seen = arrivals, 0.0, 0
        self.departures: list[float] = []
        self.rounds = 0

    def monotonic(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        self.now += seconds

    def receive_latest_id(self, seconds: float | None) -> int | None:
        events = self.arrivals[self.seen : self.seen + 1] + ([] if seconds is None else [self.now + seconds])
        if not events:
            raise EOFError
        self.now, self.rounds = max(self.now, min(events)), self.rounds + 1
        before, self.seen = self.seen, sum(arrival <= self.now for arrival in self.arrivals)
        return self.seen if self.seen > before else None

    def accept_up_to(self, packet: int) -> None:
        self.departures += [self.now] * (packet - len(self.departures))


def test_many_packets_take_few_rounds_and_are_never_early(monkeypatch: pytest.MonkeyPatch) -> None:
    simulation = Simulation([i / 20_000 for i in range(2000)])
    monkeypatch.setattr(main, "time", simulation)
    with pytest.raises(EOFError):
        main.forward(simulation, 0.01)  # type: ignore[arg-type]
    delays = [
        departure - arrival for arrival, departure in zip(simulation.arrivals, simulation.departures, strict=True)
    ]
    assert 0.00999 < min(delays) <= max(delays) < 0.01101
    assert simulation.rounds < 250
