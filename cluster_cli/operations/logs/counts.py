"""Count log records by node and service."""

import json
from collections import Counter
from collections.abc import Iterable, Iterator

from cluster_cli.operations.logs.record import SCHEMA_VERSION, Record

Counts = Counter[tuple[str, str]]


def parse_counts(lines: Iterable[str]) -> Counts:
    """Parse the lines NODE SERVICE NUMBER of a log receiver."""
    rows = (line.split(" ") for line in lines if line)
    return Counter({(node, service): int(number) for node, service, number in rows})


def count_records(records: Iterable[Record]) -> Counts:
    """Count records that were read from the journals."""
    return Counter((record.node, record.service) for record in records)


def count_lines(counts: Counts, *, as_json: bool) -> Iterator[str]:
    """Yield a line for each node and service, the largest number first."""
    width = max((len(node) for node, _ in counts), default=0)
    for (node, service), number in sorted(counts.items(), key=lambda row: (-row[1], row[0])):
        row = {"schema_version": SCHEMA_VERSION, "node": node, "service": service, "records": number}
        yield json.dumps(row) if as_json else f"{number:>9}  {node:<{width}}  {service}"
