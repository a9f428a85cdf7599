"""Read logs from the nodes' journals, if no log receiver responds."""

import json
from collections.abc import Callable, Iterator, Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.logs.query import TIME_FORMAT_HINT, Query
from cluster_cli.operations.logs.record import Record, parse_journal_entry
from cluster_cli.operations.logs.stream import stream_lines

TIMEOUT_SECONDS = 60
Reporter = Callable[[str], None]


def read(hosts: Sequence[Host], query: Query, report: Reporter) -> list[Record]:
    """Return all records, oldest first. Report each node that fails. Raises ClusterError if all nodes fail."""
    results = ssh.on_all(hosts, lambda host: ssh.run(host, query.journal_command(), timeout=TIMEOUT_SECONDS))
    failed = {name: result for name, result in results.items() if result.rc != 0}
    if len(failed) == len(results):
        first_failure = next(iter(failed.values()))
        code, hint = (
            (Exit.USAGE, TIME_FORMAT_HINT) if first_failure.reached else (Exit.UNREACHABLE, "see: cluster status")
        )
        raise ClusterError(
            "no journal could be read",
            where=first_failure.node,
            why=first_failure.err.strip(),
            hint=hint,
            code=code,
        )
    for name, result in failed.items():
        report(f"# {name}: {result.err.strip()}")
    # sort all records by time, because a journal has them in the order of their arrival
    return sorted(
        parse_journal_entry(name, json.loads(line))
        for name, result in results.items()
        if result.rc == 0
        for line in filter(None, result.out.split("\n"))  # `splitlines` would also split at U+2028 in a message
    )


def follow(hosts: Sequence[Host], query: Query, report: Reporter) -> Iterator[Record]:
    """Yield new records. Raises ClusterError when all nodes have stopped sending records."""
    for name, line in stream_lines(hosts, query.journal_command()):
        if line.startswith("{"):
            yield parse_journal_entry(name, json.loads(line))
        else:
            report(f"# {name}: {line}")
    raise ClusterError("no journal can be followed", hint="see the messages above, and run `cluster status`")
