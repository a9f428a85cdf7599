"""Read logs from the first log receiver that responds. Every receiver has all logs."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.logs.query import TIME_FORMAT_HINT, Query
from cluster_cli.operations.logs.record import Record, parse_receiver_line
from cluster_cli.operations.logs.stream import stream_lines
from cluster_cli.render.inventory import Inventory

TIMEOUT_SECONDS = 120
USAGE_EXIT_CODE = 2  # the log reader exits with this code if an option is invalid
NOT_INSTALLED_MESSAGE = (
    "can't open file"  # if the log reader is missing, Python prints this text and also exits with code 2
)
OUTDATED_MESSAGE = "unrecognized arguments"
Reporter = Callable[[str], None]


def receivers(inventory: Inventory) -> list[Host]:
    """Return the nodes that receive logs."""
    return [host for host in inventory.group("logs") if host.vars["logs_receives"]]


def read(hosts: Sequence[Host], query: Query, report: Reporter) -> list[Record] | None:
    """Return all records, oldest first, or None if no receiver responds.

    Raises ClusterError if a time in the query is invalid.
    """
    lines = ask(hosts, query, report)
    return None if lines is None else list(deduplicate(filter(None, map(parse_receiver_line, lines))))


def ask(hosts: Sequence[Host], query: Query, report: Reporter) -> list[str] | None:
    """Return the lines that the first working receiver prints, or None. Raises ClusterError, like `read`."""
    for host in hosts:
        result = ssh.run(host, query.receiver_command(), timeout=TIMEOUT_SECONDS)
        if result.rc == 0:
            for note in (line for line in result.err.split("\n") if line.startswith("# ")):
                report(note)
            return result.out.split("\n")
        reason = result.err.strip().split("\n")[-1]
        if result.rc == USAGE_EXIT_CODE and NOT_INSTALLED_MESSAGE not in reason:
            hint = "update the node with `cluster up`" if OUTDATED_MESSAGE in reason else TIME_FORMAT_HINT
            raise ClusterError("the logs cannot be read", where=host.name, why=reason, hint=hint, code=Exit.USAGE)
        report(f"# {host.name} is not available: {reason}")
    return None


def deduplicate(records: Iterable[Record]) -> Iterator[Record]:
    """Yield the records without duplicates. A log sender that was killed may send some records a second time.

    Records that come from log files are never dropped. They have no process ID, so two different records can look
    like duplicates.
    """
    seen: set[Record] = set()
    for record in records:
        if record.pid == "-" or record not in seen:
            yield record
        seen.add(record)


def follow(hosts: Sequence[Host], query: Query, report: Reporter) -> Iterator[Record]:
    """Yield new records. If a receiver fails, continue with the next one. Raises ClusterError if all fail."""
    last_time, last_record = "", None
    for host in hosts:
        host_query = (
            replace(query, since=last_time.replace("T", " ").replace("+00:00", " UTC")) if last_time else query
        )
        error, already_yielded = "", last_record
        for _, line in stream_lines([host], host_query.receiver_command()):
            if (record := parse_receiver_line(line)) is None:
                error = line
            elif record != already_yielded:  # after a change of receiver, the last record arrives a second time
                if record.at > last_time:
                    last_time, last_record = record.at, record
                yield record
        report(f"# {host.name} stopped sending logs{': ' + error if error else ''}")
    raise ClusterError("no log receiver can be followed", hint="see the messages above, and run `cluster status`")
