"""Sample which servers of a database accept writes. In modes with one primary, two must never do so."""

import json
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from cluster_cli.contract.host import Host
from cluster_cli.databases.active_site import active_site
from cluster_cli.databases.live import Live
from cluster_cli.nodes import sessions
from cluster_cli.operations.drills.feeds import Feeds, over_ssh
from cluster_cli.operations.drills.overlaps import Sample, two_writers
from cluster_cli.operations.drills.undo import PROBES, SCHEMA
from cluster_cli.operations.drills.writer_questions import GROUP_QUESTION, PRIMARY_QUESTIONS
from cluster_cli.render.workspace import Workspace
from cluster_node.base import mysql
from cluster_node.drill import writable

PROGRAM = sessions.importing(mysql, Path(writable.__file__).read_text("utf-8") + "\n\nmain()\n")
SOURCES = {"mariadb": "SHOW SLAVE STATUS", "mysql": "SHOW REPLICA STATUS"}
Connect = Callable[[Host, Sequence[str]], Sequence[str]]


def statements(mode: str, engine: str, table: str) -> dict[str, str]:
    """Return the request for `cluster_node.drill.writable`. It is empty for Galera, where all nodes take writes.

    A group member that was frozen or cut off claims to be writable although it cannot commit, so a write is tried.
    In mode `replication`, a primary that is cut off would keep that write, and differ from the new primary.
    """
    if mode == "replication":
        return {"question": PRIMARY_QUESTIONS[engine], "write": "", "source": SOURCES[engine]}
    if mode == "group_replication":
        return {"question": GROUP_QUESTION, "write": f"REPLACE INTO {table} VALUES (1, NOW(6))", "source": ""}
    return {}


class Writers(Feeds):
    """Samples the servers of a database while the `with` block runs.

    Args:
        table: A table with an integer key and a time, for test writes.
        connect: A function that returns the command to run a program on a node.
    """

    def __init__(self, live: Live, table: str = f"{SCHEMA}.{PROBES}", connect: Connect = over_ssh) -> None:
        request = statements(live.database.mode, live.database.engine, table)
        words = ["python3", "-I", "-c", PROGRAM, json.dumps(request)]
        super().__init__({node: connect(live.host(node), words) for node in live.nodes if request})
        self.name = live.name
        self.addresses = {node: live.address(node) for node in live.nodes} if request.get("source") else None

    def samples(self, node: str) -> list[Sample]:
        """Return the samples of a node, in order."""
        return [Sample(at - seconds, at, *answer) for at, (seconds, *answer) in self.reports(node)]

    def overlap(self) -> float:
        """Return for how many seconds two nodes accepted writes at the same time."""
        return two_writers({node: self.samples(node) for node in self.commands}, self.addresses)

    def problems(self) -> Iterator[str]:
        """Yield a reason if two nodes accepted writes at once, or if the samples cannot rule that out."""
        if seconds := self.overlap():
            yield f"database {self.name}: two nodes accepted writes at the same time, for {seconds:.2f} s"
        if silent := ", ".join(node for node in self.commands if not self.samples(node)):
            yield f"database {self.name}: no samples came from {silent}, so a second writer cannot be ruled out"
        elif self.commands and not any(sample.yes for node in self.commands for sample in self.samples(node)):
            yield f"database {self.name}: no sample shows a writer, so a second writer cannot be ruled out"


@contextmanager
def all_writers(workspace: Workspace) -> Iterator[list[Writers]]:
    """Sample each database until the end of the block. Of two sites, only the active one is sampled."""
    databases = workspace.topology.databases.items()
    with ExitStack() as stack:
        sites = (active_site(Live(name, each, workspace)) for name, each in databases if not each.second_site)
        yield [stack.enter_context(Writers(live)) for live in sites]
