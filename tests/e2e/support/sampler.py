"""Record which database servers accept writes, ten times a second."""

import subprocess
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import pairwise
from typing import NamedTuple

from cluster_cli.lab.lab import Lab

# Runs on the node and prints a line for each sample: "BEGAN ENDED 0|1 ADDRESS". ADDRESS is the node's replication
# source, or "-". All nodes of a lab share the monotonic clock of the machine. The loop ends when its standard
# input closes, because killing `podman exec` would not stop it.
LOOP = """
import select, sys, time, pymysql
(QUESTION, WRITE, FOLLOWS), SOCKET = sys.argv[1:4], "/run/mysqld/mysqld.sock"
connection, wait = None, 0.0
while not select.select([sys.stdin], [], [], wait)[0]:
    began, answer, source = time.monotonic(), 0, "-"
    try:
        limits = dict(connect_timeout=1, read_timeout=1, write_timeout=1, cursorclass=pymysql.cursors.DictCursor)
        connection = connection or pymysql.connect(unix_socket=SOCKET, user="root", autocommit=True, **limits)
        with connection.cursor() as cursor:
            cursor.execute(QUESTION)
            answer = int(bool(cursor.fetchone()["yes"]))
            if answer and WRITE:
                cursor.execute(WRITE)
            if FOLLOWS:
                cursor.execute(FOLLOWS)
                row = cursor.fetchone() or {}
                if "Yes" in (row.get("Slave_IO_Running"), row.get("Replica_IO_Running")):
                    source = row.get("Master_Host") or row.get("Source_Host")
    except Exception:
        connection, answer = None, 0
    print(f"{began:.3f} {time.monotonic():.3f} {answer} {source}", flush=True)
    wait = max(0.0, 0.1 - (time.monotonic() - began))
"""
LONGEST, PATIENCE = "1200", 10  # seconds: longest life of a sampler, and how long to wait for its exit
NONE_WAITS = (
    "NOT EXISTS (SELECT 1 FROM information_schema.processlist "
    "WHERE state LIKE 'Waiting for semi-sync ACK%' AND time > 1)"
)
QUESTIONS = {
    # A primary acknowledges a write only after a replica has received it. A disconnected primary still counts its
    # replicas for a while, so the query also excludes servers whose writes are waiting for a replica.
    "replication": f"SELECT @@read_only = 0 AND VARIABLE_VALUE > 0 AND {NONE_WAITS} AS yes "
    "FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'rpl_semi_sync_master_clients'",
    "replication (mysql)": f"SELECT @@read_only = 0 AND VARIABLE_VALUE > 0 AND {NONE_WAITS} AS yes "
    "FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_clients'",
    # This checks read_only, because super_read_only is off during a clone, although only root can write then.
    "group_replication": "SELECT @@read_only = 0 AS yes",
}
FOLLOWS = {"replication": "SHOW SLAVE STATUS", "replication (mysql)": "SHOW REPLICA STATUS"}
# A group member that was frozen or disconnected reports that it is writable, although it cannot commit. So the
# sampler tries a write. In mode `replication` it tries none, because a disconnected primary would keep that write
# in its binary log, and then differ from the new primary.
TABLE = "shop.sampler"
WRITES = {"group_replication": f"REPLACE INTO {TABLE} VALUES (1, NOW(6))"}  # NOW(6) forces a real commit
Spans = list[tuple[float, float]]  # (begin, end) as values of time.monotonic()


class Sample(NamedTuple):
    """A sample of a node.

    Attributes:
        began: time.monotonic() before the query.
        ended: time.monotonic() after the query.
        yes: Whether the node accepted writes.
        follows: The address of its replication source, or "-".
    """

    began: float
    ended: float
    yes: bool
    follows: str


class Sampler:
    """A context manager that collects samples of all nodes. It does nothing in modes with several writers.

    Args:
        addresses: The address of each node, by name.
    """

    def __init__(self, lab: Lab, addresses: Mapping[str, str], mode: str) -> None:
        self.lab, self.addresses, self.question = lab, addresses, QUESTIONS.get(mode)
        self.words = (str(self.question), WRITES.get(mode, ""), FOLLOWS.get(mode, ""))
        self.samples: dict[str, list[Sample]] = {node: [] for node in addresses}
        self._over = threading.Event()
        self._threads = [threading.Thread(target=self._follow, args=(node,), daemon=True) for node in addresses]

    def __enter__(self) -> "Sampler":
        if self.question:
            for thread in self._threads:
                thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        for thread in self._threads if self.question else ():
            thread.join(PATIENCE + 5)

    def two_writers(self) -> float:
        """Return for how many seconds two nodes accepted writes at the same time."""
        return two_writers(self.samples, self.addresses if self.words[2] else None)

    def _follow(self, node: str) -> None:
        """Collect samples of one node, and restart the sampling after the node was down."""
        while not self._over.is_set():
            words = ("timeout", LONGEST, "python3", "-c", LOOP, *self.words)
            argv = self.lab.engine.argv("exec", "-i", f"{self.lab.name}-{node}", *words)
            with subprocess.Popen(
                argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
            ) as process:
                for line in process.stdout or ():
                    began, ended, answer, source = line.split()
                    self.samples[node].append(Sample(float(began), float(ended), answer == "1", source))
                    if self._over.is_set():
                        break
                end(process)
            self._over.wait(0.3)


def end(process: "subprocess.Popen[str]") -> None:
    """End the sampling loop on a node. If that takes too long, kill the local process that started it."""
    try:
        process.communicate(timeout=PATIENCE)
    except subprocess.TimeoutExpired:
        process.kill()


def two_writers(samples: Mapping[str, list[Sample]], followed: Mapping[str, str] | None) -> float:
    """Return for how many seconds two nodes certainly accepted writes at the same time.

    Args:
        samples: The samples of each node, by name.
        followed: The address of each node, by name. Only for semi-synchronous replication, where a primary needs
            a replica to accept writes. None in other modes.
    """
    took = {node: spans(rows, lambda row: row.yes) for node, rows in samples.items()}
    for node, address in (followed or {}).items():
        rows_of_others = [rows for name, rows in samples.items() if name != node]
        follow = union(spans(rows, lambda row, at=address: row.follows == at) for rows in rows_of_others)
        took[node] = common(took[node], follow)
    names = list(took)
    return sum(
        end - begin
        for i, one in enumerate(names)
        for other in names[i + 1 :]
        for begin, end in common(took[one], took[other])
    )


def spans(samples: list[Sample], true: Callable[[Sample], bool]) -> Spans:
    """Return the periods in which all samples meet a condition. A gap of more than a second ends a period."""
    return [
        (first.ended, second.began)
        for first, second in pairwise(samples)
        if true(first) and true(second) and first.ended < second.began <= first.ended + 1.0
    ]


def common(one: Spans, other: Spans) -> Spans:
    """Return the overlaps of two lists of spans."""
    return [
        (max(begin, first), min(end, last))
        for begin, end in one
        for first, last in other
        if max(begin, first) < min(end, last)
    ]


def union(many: Iterable[Spans]) -> Spans:
    """Return the sorted union of several lists of spans."""
    return list(_merged(sorted(span for each in many for span in each)))


def _merged(ordered: Spans) -> Iterator[tuple[float, float]]:
    """Yield sorted spans, with overlapping ones merged."""
    begin = end = None
    for first, last in ordered:
        if begin is not None and end is not None and first <= end:
            end = max(end, last)
            continue
        if begin is not None and end is not None:
            yield begin, end
        begin, end = first, last
    if begin is not None and end is not None:
        yield begin, end
