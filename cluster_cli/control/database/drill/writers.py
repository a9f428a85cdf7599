"""Sample which servers of a database accept writes.

In modes with one primary, two servers must never accept writes at the same time.
"""

import json
from collections.abc import Callable, Iterator, Sequence

from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.host import Host
from cluster_cli.control.database.drill.overlaps import Sample, two_writer_seconds
from cluster_cli.control.database.drill.schema import PROBE_TABLE, SCHEMA
from cluster_cli.control.database.drill.writer_questions import GROUP_QUERY, PRIMARY_QUERIES
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.nodes.feeds import Feeds, ssh_command

SOURCE_QUERIES = {"mariadb": "SHOW SLAVE STATUS", "mysql": "SHOW REPLICA STATUS"}
Connect = Callable[[Host, Sequence[str]], Sequence[str]]


def sampling_statements(mode: str, engine: str, table: str) -> dict[str, str]:
    """Return the SQL statements with which the program `cluster_node.database.writable` samples a server.

    For Galera, the result is empty, because all nodes are meant to accept writes.

    For Group Replication, the statements include a test write. A member that was frozen or cut off claims to be
    writable although it cannot commit, and only a write reveals that.

    In mode `replication`, there is no test write. A primary that is cut off would store the write locally, and its
    data would then differ from the data of the new primary.
    """
    if mode == "replication":
        return {"question": PRIMARY_QUERIES[engine], "write": "", "source": SOURCE_QUERIES[engine]}
    if mode == "group_replication":
        return {"question": GROUP_QUERY, "write": f"REPLACE INTO {table} VALUES (1, NOW(6))", "source": ""}
    return {}


class WriterSampler(Feeds):
    """Samples the servers of a database while the `with` block runs.

    Args:
        table: The table for test writes. It has an integer key and a time column.
        connect: A function that returns the command to run a program on a node.
    """

    def __init__(
        self, live: LiveDatabase, table: str = f"{SCHEMA}.{PROBE_TABLE}", connect: Connect = ssh_command
    ) -> None:
        request = sampling_statements(live.database.mode, live.database.engine, table)
        args = ["python3", "-I", "-c", sent_script("database.writable", "main()"), json.dumps(request)]
        super().__init__({node: connect(live.host(node), args) for node in live.nodes if request})
        self.name = live.name
        self.addresses = {node: live.address(node) for node in live.nodes} if request.get("source") else None

    def samples(self, node: str) -> list[Sample]:
        """Return the samples of a node, in order."""
        return [Sample(at - seconds, at, *values) for at, (seconds, *values) in self.reports(node)]

    def overlap(self) -> float:
        """Return for how many seconds two nodes accepted writes at the same time."""
        return two_writer_seconds({node: self.samples(node) for node in self.commands}, self.addresses)

    def problems(self) -> Iterator[str]:
        """Yield a reason if two nodes accepted writes at once, or if the samples cannot rule that out."""
        if seconds := self.overlap():
            yield f"database {self.name}: two nodes accepted writes at the same time, for {seconds:.2f} s"
        if unsampled := ", ".join(node for node in self.commands if not self.samples(node)):
            yield f"database {self.name}: no samples came from {unsampled}, so a second writer cannot be ruled out"
        elif self.commands and not any(sample.writable for node in self.commands for sample in self.samples(node)):
            yield f"database {self.name}: no sample shows a writer, so a second writer cannot be ruled out"
