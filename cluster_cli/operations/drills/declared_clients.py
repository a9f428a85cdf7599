"""Select the test clients that the services declare, place them, and check their entries after the fault."""

import sys
import time
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager, suppress

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.drills import DrillClient
from cluster_cli.control.drill_client import ClientControl, Found, Settings
from cluster_cli.operations.drills.baseline import Baseline
from cluster_cli.operations.drills.catalogue import Drill, all_clients
from cluster_cli.operations.drills.clients import ClientProcess
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.undo import ENTRIES
from cluster_cli.topology.model import Topology

READ_INTERVAL = 2.0


def clients_for(topology: Topology, drill: Drill) -> list[DrillClient]:
    """Return the clients that run during a drill. A client with its own nodes runs only if it uses the target."""
    return [client for client in all_clients(topology) if not client.nodes or client.uses(drill.target)]


@contextmanager
def prepared(control: ClientControl, guard: Guard) -> Iterator[Settings]:
    """Prepare a client, and yield its settings. Lasting entries are removed afterwards, even after a kill."""
    name = control.client.name
    key, leftover = f"entries of {name}", {"what": ENTRIES, "client": name}
    if control.client.lasting:
        guard.expect(key, leftover)
    try:
        yield control.prepare()
    finally:
        # After Ctrl-C, the guard's process cleans up instead.
        if control.client.lasting and not isinstance(sys.exception(), KeyboardInterrupt):
            guard.undo(key, leftover)


def client_processes(
    clients: Sequence[tuple[ClientControl, Settings]], drill: Drill, unhealthy: Collection[str]
) -> Iterator[ClientProcess]:
    """Yield one process for all clients that can run anywhere, and processes for each of the other clients."""
    if anywhere := [settings for control, settings in clients if not control.client.nodes]:
        yield ClientProcess(anywhere, clients[0][0].host)
    for control, settings in clients:
        for node in nodes_for(control.client, drill, unhealthy):
            host, follows = control.workspace.host(node), control.client.follows_service
            yield ClientProcess([settings], host, is_declared=True, follows_service=follows)


def nodes_for(client: DrillClient, drill: Drill, unhealthy: Collection[str] = ()) -> list[str]:
    """Return the nodes that run a client, so that the fault spares one of them if that is possible.

    The nodes that get the fault are chosen later, when the clients already run.
    """
    nodes = [node for node in client.nodes if node not in unhealthy] or list(client.nodes)
    if client.follows_service:
        return nodes
    if spared := [node for node in nodes if node not in drill.target.nodes]:
        return spared[:1]
    return nodes[: 1 if drill.fault.affects_process else drill.fault.nodes + 1]


def read_entries(control: ClientControl, expected: set[int]) -> Found:
    """Wait for the `expected` entries to reach every copy of the data. Return what each copy has.

    The wait ends if no entry arrives for `catch_up_seconds`. If entries arrive in order, it also ends when the
    last one has arrived and no more follow.
    """
    found: Found = {}
    most, progress_at = 0, time.monotonic()
    while True:
        previous, found = found, control.read(expected)
        needed = {max(expected)} if control.client.in_order and found == previous else expected
        if (count := sum(len(expected & (numbers or set())) for numbers in found.values())) > most:
            most, progress_at = count, time.monotonic()
        is_complete = all(numbers is not None and needed <= numbers for numbers in found.values())
        if is_complete or time.monotonic() - progress_at >= control.client.catch_up_seconds:
            return found
        time.sleep(READ_INTERVAL)


def check_entries(
    control: ClientControl, expected: set[int], baseline: Baseline
) -> tuple[list[set[int]], list[str]]:
    """Return the entries of each readable copy, and a problem if a copy that was healthy cannot be read.

    Entries that would expire are removed now.
    """
    client = control.client
    found = read_entries(control, expected) if expected else {}
    if expected and not client.lasting:
        with suppress(ClusterError):
            control.remove(expected)
    readable = [numbers for numbers in found.values() if numbers is not None]
    excused = baseline.unhealthy_copies(control.workspace.topology, client) if readable else ()
    missing = ", ".join(node for node, numbers in found.items() if numbers is None and node not in excused)
    problem = f"{client.name}: the test entries on {missing} cannot be read, so writes may be lost"
    return readable, [problem] if missing else []
