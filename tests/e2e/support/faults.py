"""Faults of load balancers and web servers, measured by clients. The faults work with all engines."""

import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack

from ..conftest import Stack
from .client import Load, Poller, get
from .command import wait_for

RELOADS = 4


def kill_holder(stack: Stack, address: str) -> float:
    """Cut the power of the node that holds a virtual IP, and return the longest interruption in seconds."""
    stack.settle()
    holder = stack.holder(address)
    gap = silence(address, lambda: stack.lab.kill(holder))
    assert stack.holder(address) != holder
    stack.lab.start(holder)
    return gap


def silence(address: str, fault: Callable[[], object]) -> float:
    """Return the longest interruption in seconds that a client sees after a fault."""
    return silences((address,), fault)[0]


def silences(addresses: Sequence[str], fault: Callable[[], object]) -> list[float]:
    """Return the longest interruption in seconds for each of several addresses after a fault."""
    with ExitStack() as stack:
        pollers = [stack.enter_context(Poller(address)) for address in addresses]
        wait_for("first answers", lambda: all(each.good for each in pollers), 5)
        began = time.monotonic()
        fault()
        names = " and ".join(addresses)
        wait_for(f"{names} to answer again", lambda: all(each.answered_since(began + 0.5) for each in pollers), 10)
    return [each.gap(began) for each in pollers]


def kill_server(stack: Stack, address: str, name: str, ask: Callable[..., tuple[int, str]] = get) -> Load:
    """Cut the power of a web server under load, start it again, and return the results of the clients."""
    stack.settle()
    with Load(address, get=ask) as load:
        load.run(1.0)
        stack.lab.kill(name)
        load.run(4.0)
    stack.lab.start(name)
    print(f"{name} killed under load: {load.good.total()} answers, {len(load.bad)} failed {load.bad[:3]}")
    return load


def reload(stack: Stack, address: str, service: str) -> Load:
    """Reload the load balancer several times under load, and return the results of the clients."""
    stack.settle()
    holder = stack.holder(address)
    with Load(address) as load:
        for _ in range(RELOADS):
            load.run(0.7)
            stack.on(holder, f"systemctl reload {service}")
        load.run(1.0)
    print(f"{RELOADS} reloads of {service} under load: {load.good.total()} answers, {len(load.bad)} failed")
    return load
