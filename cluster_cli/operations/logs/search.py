"""Answer a log query from a receiver, or from the nodes' journals if none responds."""

from collections.abc import Iterable, Sequence

from cluster_cli.contract.host import Host
from cluster_cli.operations.logs import journals, receivers
from cluster_cli.operations.logs.counts import Counts, count_records, parse_counts
from cluster_cli.operations.logs.query import Query
from cluster_cli.operations.logs.receivers import Reporter
from cluster_cli.operations.logs.record import Record
from cluster_cli.render.inventory import Inventory


def records(inventory: Inventory, hosts: Sequence[Host], query: Query, report: Reporter) -> Iterable[Record]:
    """Return the records as a list, or as an endless iterator if the query follows the logs."""
    asked = receivers.receivers(inventory)
    found = (receivers.follow if query.follow else receivers.read)(asked, query, report) if asked else None
    return from_journals(inventory, hosts, query, report) if found is None else found


def counts(inventory: Inventory, hosts: Sequence[Host], query: Query, report: Reporter) -> Counts:
    """Return the number of records for each node and service."""
    lines = receivers.ask(receivers.receivers(inventory), query, report)
    return count_records(from_journals(inventory, hosts, query, report)) if lines is None else parse_counts(lines)


def from_journals(inventory: Inventory, hosts: Sequence[Host], query: Query, report: Reporter) -> Iterable[Record]:
    """Return the records that the nodes have themselves."""
    if receivers.receivers(inventory):
        report("# no log receiver answers; showing the nodes' journals")
    if query.follow:
        return query.matching(journals.follow(hosts, query, report))
    return list(query.matching(journals.read(hosts, query, report)))
