"""Run the drills' clients on a twin, and find out what they noticed."""

import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.drills import DrillClient
from cluster_cli.contract.host import Host
from cluster_cli.control.drill_client import ClientControl, control_of
from cluster_cli.operations.drills.catalogue import all_clients, all_targets
from cluster_cli.operations.drills.clients import ClientProcess, Clients, Result
from cluster_cli.operations.drills.declared_clients import read_entries
from cluster_cli.operations.drills.measures import ClientMeasurement, measure_client
from cluster_cli.render.workspace import Workspace
from cluster_node.drill.verdict import OK, REFUSED

WEB_PROGRAM = "drill.web"  # its results have the HTTP status as their number
QUIET_SECONDS = 5  # the clients also run this long after the change
USUAL_SECONDS = 2  # and this long before it, to learn the usual answers of all servers


@dataclass(frozen=True)
class Noticed:
    """What the clients noticed.

    Attributes:
        unmeasured: The error of each client that did not work even before the change.
        new_answers: A sentence for each HTTP status that clients get after the change, and did not get before.
    """

    clients: list[ClientMeasurement]
    unmeasured: dict[str, str]
    new_answers: list[str]


def with_new_statuses_failed(results: Sequence[Result], began: float) -> list[Result]:
    """Return a web client's results. An HTTP status that it did not get before `began` counts as a failure."""
    usual = {result.number for result in results if result.kind == OK and result.at < began}
    expected = " or ".join(map(str, sorted(usual)))
    return [
        result._replace(kind=REFUSED, reason=f"status {result.number} instead of {expected}")
        if result.kind == OK and result.number not in usual
        else result
        for result in results
    ]


def place_of(workspace: Workspace, client: DrillClient) -> Host | None:
    """Return a node for a client of data that passes no load balancer. The firewall admits only nodes there."""
    if client.nodes or client.balancer or not client.writes:
        return None
    targets = (it for it in all_targets(workspace.topology) if client.uses(it))
    return workspace.host(next(targets).nodes[0])


def processes(controls: Sequence[ClientControl]) -> Iterator[ClientProcess]:
    """Yield one process for the clients on this machine, and one for each node of the others."""
    ready = [(control, control.prepare()) for control in controls]
    if here := [settings for control, settings in ready if not (control.client.nodes or control.host)]:
        yield ClientProcess(here)
    for control, settings in ready:
        if control.host:
            yield ClientProcess([settings], control.host)
        follows = control.client.follows_service
        for node in control.client.nodes if follows else control.client.nodes[:1]:
            yield ClientProcess(
                [settings], control.workspace.host(node), is_declared=True, follows_service=follows
            )


def under_clients[T](before: Workspace, change: Callable[[], T]) -> tuple[T, Noticed]:
    """Make a change while the clients of the old topology run. Return its result, and what they noticed."""
    declared = all_clients(before.topology)
    controls = [replace(control_of(before, client, place_of(before, client)), on_twin=True) for client in declared]
    with Clients(list(processes(controls))) as clients:
        unmeasured = clients.failed_from_the_start(max((client.start_seconds for client in declared), default=0))
        time.sleep(USUAL_SECONDS)
        began, result = time.time(), change()
        applied = time.time()
        time.sleep(QUIET_SECONDS)
        ended = time.time()
    if clients.failure:
        raise ClusterError(clients.failure, hint="repeat the rehearsal")
    measurements, new_answers = [], []
    for control in (control for control in controls if control.client.name not in unmeasured):
        name, written = control.client.name, clients.acknowledged(control.client.name)
        found = read_entries(control, written) if control.client.writes and written else {}
        readable = [numbers for numbers in found.values() if numbers is not None]
        copies = readable or [set[int]()] * bool(found)  # if no copy can be read, the writes count as lost
        results = [row for row in clients.results if row.client == name]
        if control.client.program == WEB_PROGRAM:
            results = with_new_statuses_failed(results, began)
            lasting = {row.reason for row in results if row.at > applied and row.reason.startswith("status ")}
            new_answers += [f"{name}: {reason} after the change" for reason in sorted(lasting)]
        measurements.append(measure_client(name, results, began, ended, copies))
    return result, Noticed(measurements, unmeasured, new_answers)
