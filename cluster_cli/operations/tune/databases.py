"""Propose the connection limit and the buffer pool of each database."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from math import ceil

from cluster_cli.operations.forecast.advice import rounded
from cluster_cli.operations.tune.measurements import Measurements
from cluster_cli.operations.tune.proposal import MIB, Finding, Note, Proposal, Symptom, no_memory, too_few
from cluster_cli.services.database.harmful_settings import variable_name
from cluster_cli.services.database.server_options import parse_options
from cluster_cli.topology.databases import Database

NEARLY_FULL = 0.9
BYTES_PER_CONNECTION = 4 * MIB  # a connection's stack, and the buffers that an ordinary statement uses
MIN_PAGE_REQUESTS = 10_000
MAX_DISK_SHARE, MIN_READS_PER_SECOND = 0.005, 10
POOL_STEP = 128 * MIB  # InnoDB grows in chunks of this size
MAX_POOL_SHARE = 0.7  # of the memory
GROWTH = 1.25  # room for more data, and the smallest change that is worth making


def findings(measured: Measurements) -> Iterator[Finding]:
    """Yield the findings for each database whose servers all answered."""
    for name, database in measured.topology.databases.items():
        if not all(node in measured.servers for node in database.nodes):
            yield Note(f"database {name}: too little data: not all of its servers answered")
            continue
        for finding in (*connections(measured, name, database), *buffer_pool(measured, name, database)):
            yield with_obstacle(finding, database) if isinstance(finding, Proposal) else finding


def with_obstacle(proposal: Proposal, database: Database) -> Proposal:
    """Return the proposal, marked as manual if a field of `settings` would not have the intended effect."""
    (path,) = proposal.values
    if any(variable_name(option.name) == path[-1] for option in parse_options(database.my_cnf)):
        return replace(proposal, by_hand=f"`my_cnf` sets {path[-1]}; change it there")
    if database.second_site:
        return replace(
            proposal, by_hand=f"it can inherit its settings from {database.second_site.of}; edit either"
        )
    return proposal


def refused_per_minute(nodes: Sequence[str], measured: Measurements) -> float:
    """Return the rate of refused connections. A server without a free connection also refuses its exporter."""
    now = sum(measured.servers.get(node, {}).get("refused_per_second", 0) for node in nodes)
    return 60 * (measured.total("refused", nodes) / measured.seconds or float(now))


def connections(measured: Measurements, name: str, database: Database) -> Iterator[Finding]:
    """Yield a higher limit if connections were refused, or nearly were."""
    nodes, subject = database.nodes, f"database {name}"
    limit = min(measured.servers[node]["max_connections"] for node in nodes)
    peak, refused = max(measured.of("connected", node) for node in nodes), refused_per_minute(nodes, measured)
    if not refused and peak < NEARLY_FULL * limit:
        return
    evidence = (
        f"{refused:.{0 if refused >= 10 else 2}f} connections per minute were refused at the limit of {limit}"
        if refused
        else f"up to {peak:.0f} of {limit} connections were in use"
    )
    new = min(rounded(2 * limit), limit + int(measured.spare_memory(nodes) // BYTES_PER_CONNECTION))
    if new < GROWTH * limit:
        yield no_memory(subject, evidence)
        return
    yield Proposal(
        "connections",
        subject,
        f"raise max_connections from {limit} to {new}",
        evidence,
        f"no refused connections; up to {(new - limit) * BYTES_PER_CONNECTION // MIB} MiB more memory per node",
        Symptom("refused connections per minute", partial(refused_per_minute, nodes)) if refused else None,
        {("databases", name, "settings", "max_connections"): new},
    )


def disk_percent(nodes: Sequence[str], measured: Measurements) -> float:
    """Return the percentage of the requested pages that came from the disk."""
    return 100 * measured.total("page_reads", nodes) / max(1, measured.total("page_requests", nodes))


def buffer_pool(measured: Measurements, name: str, database: Database) -> Iterator[Finding]:
    """Yield a larger buffer pool if the present one is full, and pages are often read again."""
    nodes, subject = database.nodes, f"database {name}"
    if (requests := measured.total("page_requests", nodes)) < MIN_PAGE_REQUESTS:
        yield too_few(subject, requests, "requested page", MIN_PAGE_REQUESTS)
        return
    node = max(nodes, key=lambda node: measured.of("page_reads", node))
    pool, data = measured.servers[node]["pool"], measured.servers[node]["data"]
    rate, percent = measured.of("page_reads", node) / measured.seconds, disk_percent([node], measured)
    is_warming_up = measured.of("free_pages", node) > max(pool / 4, POOL_STEP)
    if rate < MIN_READS_PER_SECOND or percent < 100 * MAX_DISK_SHARE or data <= pool or is_warming_up:
        return
    evidence = (
        f"{node} read {percent:.1f} % of its pages from the disk, {rate:.0f} per second; "
        f"the pool has {pool // MIB} MiB for {data // MIB} MiB of data"
    )
    memory = min(measured.of("memory", node) for node in nodes)
    room = min(pool + measured.spare_memory(nodes), MAX_POOL_SHARE * memory)
    new = min(ceil(GROWTH * data / POOL_STEP), int(room // POOL_STEP)) * POOL_STEP
    if new < GROWTH * pool:
        yield no_memory(subject, evidence)
        return
    yield Proposal(
        "buffer-pool",
        subject,
        f"raise innodb_buffer_pool_size from {pool // MIB}M to {new // MIB}M",
        evidence,
        f"{min(100, 100 * new // data)} % of the data fits in memory; the servers may restart, one at a time",
        Symptom("% of pages from the disk", partial(disk_percent, nodes)),
        {("databases", name, "settings", "innodb_buffer_pool_size"): f"{new // MIB}M"},
    )
