"""Run commands that change a cluster while clients use it, and print a timeline of what the clients saw."""

import os
import queue
import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from cluster_node.database.ledger import Ledger
from cluster_node.drill.verdict import longest_gap, verdict
from tests.figures import report_outage

from .client import Load
from .command import cluster, start
from .data_tier import Database

GAP_SECONDS = 4.0  # aim for the time without an acknowledged write
OUTPUT_TIMEOUT = 1800  # a command counts as failed if it prints nothing for this many seconds

# A function that is called with each line that a command prints, and with "" several times a second while the
# command prints nothing. It returns the signal to send to the command, if any.
Interrupter = Callable[[str], signal.Signals | None]


@dataclass
class Clients:
    """16 clients that write to the database of a cluster, and 8 that request its pages."""

    database: Database
    load: Load
    ledger: Ledger
    start_time: float = field(default_factory=time.monotonic)
    last_log_time: float = field(default_factory=time.monotonic)

    def tell(self, text: str) -> None:
        """Print a line of the timeline, with what the clients saw since the previous line."""
        now = time.monotonic()
        recent = [record for record in self.ledger.records() if self.last_log_time - 1 <= record.timestamp <= now]
        pages = f"{sum(self.load.good.values())} pages, {len(self.load.bad)} failed"
        writes = f"{self.ledger.acknowledged} writes, gap {longest_gap(recent, now):.2f} s"
        print(f"{now - self.start_time:5.0f} s  {text:<80} | {pages}; {writes}", flush=True)
        self.last_log_time = now

    def run(self, *args: str, interrupter: Interrupter = lambda _line: None) -> int:
        """Run `cluster WORDS --yes` for this cluster, print its progress, and return its exit code."""
        self.tell(f"$ cluster {' '.join(args)}")
        process = start(*args, "-C", self.database.stack.folder, "--yes", "-o", "json")
        lines: queue.Queue[str | None] = queue.Queue()
        threading.Thread(target=lambda: [*map(lines.put, process.stderr or ()), lines.put(None)]).start()
        threading.Thread(target=lambda: process.stdout and process.stdout.read()).start()
        while (line := next_line(lines)) is not None:
            assert time.monotonic() - self.last_log_time < OUTPUT_TIMEOUT, (
                f"process {process.pid} printed nothing for {OUTPUT_TIMEOUT} s"
            )
            if line.strip():
                self.tell(line.rstrip())
            if signum := interrupter(line):
                os.killpg(process.pid, signum)
                self.tell(f"*** {signum.name}")
        return process.wait(60)


def next_line(lines: "queue.Queue[str | None]") -> str | None:
    """Return the next line, "" if no line arrives within 0.2 seconds, or None at the end of the output."""
    try:
        return lines.get(timeout=0.2)
    except queue.Empty:
        return ""


@contextmanager
def running_clients(database: Database) -> Iterator[Clients]:
    """Run the clients. At the end, check that no request failed and no write is lost."""
    database.settle()
    with Load(database.address, clients=8, pause=0.2) as load, database.ledger(pause=0.5) as (ledger, table):
        yield Clients(database, load, ledger)
        ledger.wait_for(100, 30)
    database = with_current_nodes(database)
    database.settle()
    result = verdict(ledger.records(), database.rows(table), ledger.ended)
    pages = f"{sum(load.good.values())} pages, {len(load.bad)} failed"
    writes = f"{result.acknowledged} writes acknowledged, longest gap {result.gap:.2f} s, {result.summary}"
    print(f"{database.mode.name}: {pages}; {writes}; load average {os.getloadavg()[2]:.0f}")
    assert result.good, result.summary
    assert not load.bad, load.bad[:5]
    report_outage(f"{database.mode.name}, nodes changed: gap", result.gap, aim=GAP_SECONDS)


def with_current_nodes(database: Database) -> Database:
    """Return the database with the nodes that its topology has now."""
    nodes = database.stack.workspace.topology.databases[database.mode.database].nodes
    return replace(database, mode=replace(database.mode, nodes=tuple(nodes)))


def assert_converged(database: Database) -> None:
    """Check that `cluster up` changes nothing."""
    result = cluster("up", database.stack.folder, "--no-verify", "-o", "json")
    assert (result.code, result.json["changed"]) == (0, 0), result
