"""Measure how much write throughput the active site (`east`) loses because `west` replicates from it.

Lab nodes share the host's processors, which distorts the result. So the test measures under two CPU limits. With
`equal_shares`, each node of the active site has a fixed share of a processor, like a separate slow machine. With
`one_core`, the database servers of that site share one core, so sending changes takes CPU time from writes.

During the measurement, `west` receives the changes but does not apply them. The work of `east` is the same either
way.
"""

import os
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from statistics import median

from . import sysbench
from .command import wait_for
from .data_tier import WRITERS
from .two_sites import TwoSites

ROUNDS, SECONDS = 16, 1.5
PERIOD, SHARE = 10_000, 0.4  # in each period of this many microseconds, a node may use this share of a processor
WORKLOAD = f"oltp_insert --tables=1 --table-size=1000 --threads={WRITERS}"  # one row in each transaction
COUNT = "SELECT UNIX_TIMESTAMP(NOW(6)); SHOW GLOBAL STATUS LIKE 'Com_insert';"
SENDERS = "SELECT state FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%' AND host LIKE '{}:%'"
PIN = "for pid in $({processes}); do taskset -apc {cores} $pid; done"
ALL_PROCESSES, SERVER_PROCESSES = "ps -eo pid=", "pgrep -x 'mariadbd|mysqld'"


def compare(sites: TwoSites) -> dict[str, float]:
    """Return, for each CPU limit, the ratio of the throughput of `east` with and without replication."""
    stack, state = sites.stack, sites.state()
    receiver = state["receiver"]
    primary = stack.status()["databases"]["main"]["primary"] or "east1"  # unknown in an idle Galera group
    client = next(node for node in sites.data_nodes["east"] if node not in (primary, state["source"]))
    address = stack.workspace.host(primary).address
    # The client bypasses the load balancers, which the primary's firewall would not allow.
    stack.on(primary, f"nft insert rule inet cluster input ip saddr {stack.workspace.host(client).address} accept")
    target = sysbench.Target(stack, client, client, "main", address, 3306, sites.password, WORKLOAD)
    sysbench.install(target)
    print(f"{primary} accepts the writes of {client}; {state['source']} sends them to {receiver}")
    ratios = {}
    with without_backups(sites), without_applying(sites, receiver), sysbench.running(target, 900):
        for limit in (equal_shares, one_core):
            with limit(sites):
                time.sleep(3)
                ratios[limit.__name__] = measure_ratio(sites, primary, receiver, limit.__name__)
    return ratios


def measure_ratio(sites: TwoSites, primary: str, receiver: str, name: str) -> float:
    """Print and return the ratio of the write rates with and without replication, as the median of many rounds.

    Each round measures with replication on, off, off and on. This order cancels a drift in the machine's speed.
    """
    rounds = []
    start_fetching(sites, receiver)
    for _ in range(ROUNDS):
        first = write_rate(sites, primary)
        sites.sql(receiver, replication_statement(sites, "STOP", "IO_THREAD"))
        time.sleep(0.3)  # the sender thread exits at its next write
        baseline = write_rate(sites, primary) + write_rate(sites, primary)
        start_fetching(sites, receiver)
        rounds.append(((first + write_rate(sites, primary)) / 2, baseline / 2))
    ratios = sorted(replicated / baseline for replicated, baseline in rounds)
    replicated, baseline = (median(column) for column in zip(*rounds, strict=True))
    print(
        f"cost of following, {name}: {replicated:.0f} writes per second, {baseline:.0f} alone; median ratio "
        f"{median(ratios):.3f}, middle half {ratios[ROUNDS // 4]:.3f} to {ratios[-1 - ROUNDS // 4]:.3f}"
    )
    return median(ratios)


def write_rate(sites: TwoSites, primary: str) -> float:
    """Return the writes per second that the primary executes now."""
    start_time, _, before, end_time, _, after = sites.sql(primary, f"{COUNT} DO SLEEP({SECONDS}); {COUNT}").split()
    return (int(after) - int(before)) / (float(end_time) - float(start_time))


def replication_statement(sites: TwoSites, verb: str, thread: str = "") -> str:
    """Return the statement that starts or stops the replication between the sites, or one of its threads."""
    if sites.engine == "mysql":
        return f"{verb} REPLICA {thread} FOR CHANNEL 'site'"
    return f"{verb} SLAVE 'site' {thread}"


def start_fetching(sites: TwoSites, receiver: str) -> None:
    """Let the receiver fetch changes, and wait until the active site has sent all missed changes."""
    sites.sql(receiver, replication_statement(sites, "START", "IO_THREAD"))
    query = SENDERS.format(sites.stack.workspace.host(receiver).address)

    def has_caught_up() -> bool:
        return any("has sent all binlog" in sites.sql(node, query) for node in sites.data_nodes["east"])

    wait_for("the receiver to catch up", has_caught_up, 60, every=0.2)


@contextmanager
def without_backups(sites: TwoSites) -> Iterator[None]:
    """Stop the backups, because their bursts of work would hide the cost of replication."""
    sites.stack.on("witness1", "systemctl stop cluster-backup.target 'cluster-backup*.service'", 120)
    try:
        yield
    finally:
        sites.stack.on("witness1", "systemctl start cluster-backup.target")


@contextmanager
def without_applying(sites: TwoSites, receiver: str) -> Iterator[None]:
    """Keep `west` from applying changes, and stop the service that would restart replication."""
    for node in sites.data_nodes["west"]:
        sites.stack.on(node, "systemctl stop cluster-sites")
    try:
        sites.sql(receiver, replication_statement(sites, "STOP"))
        if sites.engine == "mariadb":  # MariaDB discards its relay log if both threads stop, so delay the changes
            sites.sql(receiver, "CHANGE MASTER 'site' TO MASTER_DELAY = 3600; START SLAVE 'site'")
        yield
    finally:
        sites.sql(receiver, replication_statement(sites, "STOP"))
        for node in sites.data_nodes["west"]:
            sites.stack.on(node, "systemctl start cluster-sites")


@contextmanager
def equal_shares(sites: TwoSites) -> Iterator[None]:
    """Limit each node of `east` to the same share of a processor."""
    lab = sites.stack.lab

    def allow(share: float) -> None:
        for node in sites.data_nodes["east"]:
            limits = (f"--cpu-period={PERIOD}", f"--cpu-quota={round(share * PERIOD)}")
            subprocess.run(
                lab.engine.argv("update", *limits, f"{lab.name}-{node}"), check=True, capture_output=True
            )

    try:
        allow(SHARE)
        yield
    finally:
        allow(os.cpu_count() or 1)


@contextmanager
def one_core(sites: TwoSites) -> Iterator[None]:
    """Give the database servers of `east` one core, and all other processes of the lab the other cores."""
    server_core, *other_cores = cores = os.sched_getaffinity(0)
    nodes = sites.stack.workspace.topology.nodes

    def pin(node: str, processes: str, allowed: list[int]) -> None:
        command = PIN.format(processes=processes, cores=",".join(map(str, allowed)))
        sites.stack.peek.run(node, ["sh", "-c", command])

    try:
        os.sched_setaffinity(0, other_cores)
        for node in nodes:
            pin(node, ALL_PROCESSES, other_cores)
        for node in sites.data_nodes["east"]:
            pin(node, SERVER_PROCESSES, [server_core])
        yield
    finally:
        os.sched_setaffinity(0, cores)
        for node in nodes:
            pin(node, ALL_PROCESSES, [server_core, *other_cores])
