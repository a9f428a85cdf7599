"""The test client of log senders and receivers. It runs on a node, because only nodes send their logs."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from secrets import token_hex

from cluster_cli.base.attempts import attempts
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.clients import Clients
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.logs.service import STORE, first_sender

ARRIVE_SECONDS = 120.0  # time for a sender to notice that a receiver is back, and to send its queue
PREFIX = "records of "  # the start of a client's name


@contextmanager
def log_clients(workspace: Workspace, target: DrillTarget) -> Iterator[Clients]:
    """During a drill of logs, write log records on a node that is not a receiver. In other drills, do nothing."""
    sender = first_sender(workspace.topology)
    if not target.name.startswith("logs/") or not sender:
        yield Clients({})
        return
    client = {"name": PREFIX + sender, "mark": f"drill-{token_hex(4)}"}
    with Clients({"log": [client]}, workspace.host(sender)) as found:
        yield found


def records_on_receivers(workspace: Workspace, clients: Clients) -> dict[str, list[set[int]]]:
    """Wait for the records to arrive. Return, by client, the IDs of the records that each receiver has."""
    logs = workspace.topology.logs
    receivers = [workspace.host(node) for node in (logs.nodes if logs else ())]
    return {each["name"]: arrived(receivers, each["mark"], clients) for each in clients.request.get("log", ())}


def arrived(receivers: Sequence[Host], mark: str, clients: Clients) -> list[set[int]]:
    """Return, for each receiver, the numbers of its records that contain `mark`.

    Records arrive in order. So if the last one is there and no more arrive, the missing ones are lost.
    """
    wanted, rows = {result.number for result in clients.results}, list[set[int]]()
    search = f"grep -rhos '{mark} [0-9][0-9]*' {STORE}/logs; true"
    for _ in attempts(ARRIVE_SECONDS, every=2):
        answers = ssh.on_all(receivers, lambda host: ssh.run(host, search))
        before = rows
        rows = [{int(line.split()[1]) for line in answer.out.splitlines()} for answer in answers.values()]
        needed = {max(wanted)} if wanted and rows == before else wanted
        if all(needed <= numbers for numbers in rows):
            break
    return rows
