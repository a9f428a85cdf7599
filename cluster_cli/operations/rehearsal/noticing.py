"""Run the drills' clients on a twin, and find out what they noticed."""

import time
from collections.abc import Callable, Iterator, Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.drill_client import ClientControl, control_of
from cluster_cli.operations.drills.catalogue import all_clients
from cluster_cli.operations.drills.clients import ClientProcess, Clients
from cluster_cli.operations.drills.declared_clients import read_entries
from cluster_cli.operations.drills.measures import ClientMeasurement, measure_client
from cluster_cli.render.workspace import Workspace

QUIET_SECONDS = 5  # the clients also run this long after the change


def processes(controls: Sequence[ClientControl]) -> Iterator[ClientProcess]:
    """Yield one process for the clients on this machine, and one for each node of the others."""
    ready = [(control, control.prepare()) for control in controls]
    if here := [settings for control, settings in ready if not control.client.nodes]:
        yield ClientProcess(here)
    for control, settings in ready:
        follows = control.client.follows_service
        for node in control.client.nodes if follows else control.client.nodes[:1]:
            yield ClientProcess(
                [settings], control.workspace.host(node), is_declared=True, follows_service=follows
            )


def under_clients[T](
    before: Workspace, change: Callable[[], T]
) -> tuple[T, list[ClientMeasurement], dict[str, str]]:
    """Make a change while the clients of the old topology run.

    Returns:
        The result of `change`, the measurements, and the error of each client that did not work even before.
    """
    declared = all_clients(before.topology)
    controls = [control_of(before, client) for client in declared]
    with Clients(list(processes(controls))) as clients:
        unmeasured = clients.failed_from_the_start(max((client.start_seconds for client in declared), default=0))
        began, result = time.time(), change()
        time.sleep(QUIET_SECONDS)
        ended = time.time()
    if clients.failure:
        raise ClusterError(clients.failure, hint="repeat the rehearsal")
    measurements = []
    for control in (control for control in controls if control.client.name not in unmeasured):
        name, written = control.client.name, clients.acknowledged(control.client.name)
        found = read_entries(control, written) if control.client.writes and written else {}
        readable = [numbers for numbers in found.values() if numbers is not None]
        copies = readable or [set[int]()] * bool(found)  # if no copy can be read, the writes count as lost
        measurements.append(measure_client(name, clients.results, began, ended, copies))
    return result, measurements, unmeasured
