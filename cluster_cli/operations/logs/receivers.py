"""Read logs from the first log receiver that answers. Every receiver has all logs."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.logs.query import TIMES, Query
from cluster_cli.operations.logs.record import Record, from_line
from cluster_cli.operations.logs.stream import lines
from cluster_cli.render.inventory import Inventory

SECONDS = 120
REFUSED = 2  # exit code of the reader for invalid options
NOT_INSTALLED = "can't open file"  # Python reports a missing program with the same exit code
Tell = Callable[[str], None]


def receivers(inventory: Inventory) -> list[Host]:
    """Return the nodes that receive logs."""
    return [host for host in inventory.group("logs") if host.vars["logs_receives"]]


def read(hosts: Sequence[Host], query: Query, tell: Tell) -> list[Record] | None:
    """Return all records, oldest first; None if no receiver answers. Raises ClusterError for an invalid time."""
    for host in hosts:
        answer = ssh.run(host, query.of_receiver(), timeout=SECONDS)
        if answer.rc == 0:
            return list(without_repeats(filter(None, map(from_line, answer.out.split("\n")))))
        why = answer.err.strip().split("\n")[-1]
        if answer.rc == REFUSED and NOT_INSTALLED not in why:
            raise ClusterError("the logs cannot be read", where=host.name, why=why, hint=TIMES, code=Exit.USAGE)
        tell(f"# {host.name} is not available: {why}")
    return None


def without_repeats(records: Iterable[Record]) -> Iterator[Record]:
    """Yield each record once, because a sender that was killed may send some records again.

    Records from log files have no process ID, so different ones can look equal. They are all kept.
    """
    seen: set[Record] = set()
    for record in records:
        if record.pid == "-" or record not in seen:
            yield record
        seen.add(record)


def follow(hosts: Sequence[Host], query: Query, tell: Tell) -> Iterator[Record]:
    """Yield new records. If a receiver fails, continue with the next one. Raises ClusterError after the last."""
    last, newest = "", None
    for host in hosts:
        query_of_host = replace(query, since=last.replace("T", " ").replace("+00:00", " UTC")) if last else query
        error, printed = "", newest
        for _, line in lines([host], query_of_host.of_receiver()):
            if (record := from_line(line)) is None:
                error = line
            elif record != printed:  # the next receiver begins with the last record of the previous one
                if record.at > last:
                    last, newest = record.at, record
                yield record
        tell(f"# {host.name} stopped sending logs{': ' + error if error else ''}")
    raise ClusterError("no log receiver can be followed", hint="see the messages above, and: cluster status")
