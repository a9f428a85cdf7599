"""Run the test client that writes log records, to test the log senders and receivers.

The client runs on a node, because the control machine does not send its logs to the receivers.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from secrets import token_hex

from cluster_cli.base.attempts import attempts
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.clients import Clients
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.logs.service import LOG_DIRECTORY, first_sender

DELIVERY_SECONDS = 120.0  # time for a sender to notice that a receiver is back, and to send its queue
CLIENT_PREFIX = "records of "  # the start of a client's name


@contextmanager
def log_clients(workspace: Workspace, target: DrillTarget) -> Iterator[Clients]:
    """In a logging drill, write log records on a node that is not a receiver. In other drills, do nothing."""
    sender = first_sender(workspace.topology)
    if not target.name.startswith("logs/") or not sender:
        yield Clients({})
        return
    client = {"name": CLIENT_PREFIX + sender, "mark": f"drill-{token_hex(4)}"}
    with Clients({"log": [client]}, workspace.host(sender)) as clients:
        yield clients


def records_on_receivers(workspace: Workspace, clients: Clients) -> dict[str, list[set[int]]]:
    """Wait for the records to arrive. For each client, return the IDs of its records on each receiver."""
    logs = workspace.topology.logs
    receivers = [workspace.host(node) for node in (logs.nodes if logs else ())]
    return {
        client["name"]: received_records(receivers, client["mark"], clients)
        for client in clients.request.get("log", ())
    }


def received_records(receivers: Sequence[Host], mark: str, clients: Clients) -> list[set[int]]:
    """Return, for each receiver, the IDs of the test records that it received.

    `mark` is the text that identifies the test client's records. Wait until all these records have arrived. The
    wait ends early if the client's last record has arrived and no more follow. Records arrive in order, so a
    record that is still missing at that point is lost.
    """
    expected, rows = {result.number for result in clients.results}, list[set[int]]()
    search = f"grep -rhos '{mark} [0-9][0-9]*' {LOG_DIRECTORY}/logs; true"
    for _ in attempts(DELIVERY_SECONDS, interval=2):
        replies = ssh.on_all(receivers, lambda host: ssh.run(host, search))
        previous = rows
        rows = [{int(line.split()[1]) for line in reply.out.splitlines()} for reply in replies.values()]
        needed = {max(expected)} if expected and rows == previous else expected
        if all(needed <= numbers for numbers in rows):
            break
    return rows
