"""The faults and clients of `cluster drill`, for tests that act or measure while a fault lasts."""

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from itertools import pairwise

from cluster_cli.control.faults import Victim
from cluster_cli.operations.drills import catalogue, node_fault, undo
from cluster_node.drill.verdict import OK
from cluster_node.drill.web import WebClients

from ..conftest import Stack
from .client import POLL_SECONDS, Load, TlsSettings
from .command import wait_for
from .lean import DRILL

RELOADS = 4
PAUSE = 0.0 if DRILL else 0.02  # seconds between the requests of a client
MAX_FAULT_SECONDS = 600  # seconds after which a fault ends by itself


@contextmanager
def injected_fault(stack: Stack, drill: str, node: str, *units: str) -> Iterator[None]:
    """Inject a drill's fault, such as "database/main/process-frozen", into a node until the end of the block.

    Args:
        units: The systemd units that the fault affects. By default, this is the unit of the service's server.
    """
    workspace = stack.workspace
    [entry] = catalogue.drills_named(catalogue.list_drills(workspace.topology), drill)
    victim = Victim(entry.target, workspace.host(node), workspace)
    request = {**entry.fault.request(victim), **({"units": list(units)} if units else {})}
    try:
        node_fault.start_fault(victim, request, MAX_FAULT_SECONDS)
        yield
    finally:
        undo.end_fault(workspace, {"node": node})


@contextmanager
def frozen_on(stack: Stack, service: str, nodes: Iterable[str], *units: str) -> Iterator[None]:
    """Inject the fault `process-frozen` of a service into several nodes until the end of the block."""
    with ExitStack() as faults:
        for node in nodes:
            faults.enter_context(injected_fault(stack, f"{service}/process-frozen", node, *units))
        yield


def kill_holder(stack: Stack, address: str) -> float:
    """Cut the power of the node that holds a virtual IP, and return the longest interruption in seconds."""
    stack.settle()
    holder = stack.holder(address)
    gap = measure_outage(address, lambda: stack.lab.kill(holder))
    assert stack.holder(address) != holder
    stack.lab.start(holder)
    return gap


def measure_outage(address: str, fault: Callable[[], object]) -> float:
    """Return the longest interruption in seconds that a client sees after a fault."""
    return measure_outages((address,), fault)[0]


def measure_outages(addresses: Sequence[str], fault: Callable[[], object]) -> list[float]:
    """Return the longest interruption in seconds for each of several addresses after a fault."""
    success_times: dict[str, list[float]] = {address: [] for address in addresses}
    page = {"scheme": "http", "port": 80, "every": POLL_SECONDS}

    def record(address: str, kind: str, _number: int, _reason: str) -> None:
        if kind == OK:
            success_times[address].append(time.monotonic())

    with WebClients([{**page, "name": item, "address": item, "host": item} for item in addresses], record):
        wait_for("the first responses", lambda: all(success_times.values()), 60)
        start_time = time.monotonic()
        fault()
        names, threshold = " and ".join(addresses), time.monotonic() + 0.2
        wait_for(
            f"{names} to respond again", lambda: all(item[-1] > threshold for item in success_times.values()), 60
        )
    timelines = ([start_time, *(at for at in times if at > start_time)] for times in success_times.values())
    return [max(after - before for before, after in pairwise(times)) for times in timelines]


def kill_server(stack: Stack, address: str, name: str, tls: TlsSettings | None = None) -> Load:
    """Cut the power of a web server under load, start it again, and return the results of the clients."""
    stack.settle()
    with Load(address, pause=PAUSE, tls=tls) as load:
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
    with Load(address, pause=PAUSE) as load:
        for _ in range(RELOADS):
            load.run(0.7)
            stack.on(holder, f"systemctl reload {service}")
        load.run(1.0)
    print(f"{RELOADS} reloads of {service} under load: {load.good.total()} answers, {len(load.bad)} failed")
    return load
