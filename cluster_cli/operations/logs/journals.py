"""Read logs from the nodes' journals, if no log receiver answers."""

import json
from collections.abc import Callable, Iterator, Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.logs.query import TIMES, Query
from cluster_cli.operations.logs.record import Record, from_journal
from cluster_cli.operations.logs.stream import lines

SECONDS = 60
Tell = Callable[[str], None]


def read(hosts: Sequence[Host], query: Query, tell: Tell) -> list[Record]:
    """Return all records, oldest first. Report nodes that do not answer. Raises ClusterError if all fail."""
    answers = ssh.on_all(hosts, lambda host: ssh.run(host, query.of_journal(), timeout=SECONDS))
    failed = {name: answer for name, answer in answers.items() if answer.rc != 0}
    if len(failed) == len(answers):
        first = next(iter(failed.values()))
        code, hint = (Exit.USAGE, TIMES) if first.reached else (Exit.UNREACHABLE, "see: cluster status")
        raise ClusterError(
            "no journal could be read", where=first.node, why=first.err.strip(), hint=hint, code=code
        )
    for name, answer in failed.items():
        tell(f"# {name}: {answer.err.strip()}")
    # sort all records by time, because a journal has them in the order of their arrival
    return sorted(
        from_journal(name, json.loads(line))
        for name, answer in answers.items()
        if answer.rc == 0
        for line in filter(None, answer.out.split("\n"))  # `splitlines` would also split at U+2028 in a message
    )


def follow(hosts: Sequence[Host], query: Query, tell: Tell) -> Iterator[Record]:
    """Yield new records. Raises ClusterError when no node is left."""
    for name, line in lines(hosts, query.of_journal()):
        if line.startswith("{"):
            yield from_journal(name, json.loads(line))
        else:
            tell(f"# {name}: {line}")
    raise ClusterError("no journal can be followed", hint="see the messages above, and: cluster status")
