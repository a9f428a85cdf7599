"""Declare which fields locate or limit the collected logs, and their backup."""

import sys
from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.contract.stores import Directory
from cluster_cli.topology.fields import duration_as_written, mebibytes
from cluster_cli.topology.model import Topology

RECEIVER, SHIPPER, LOG_DIRECTORY = "cluster-log-receiver", "cluster-log-shipper", "/var/log/cluster"


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the logs. A smaller `queue` drops no queued record, and an endpoint keeps what it has got."""
    if not (logs := topology.logs):
        return
    ages = {"keep": logs.keep, "keep_security": logs.keep_security}
    locators = (
        Locator("nodes", logs.nodes, "no receiver has the earlier logs", "overlap"),
        *(
            Locator(field, age, "older logs are deleted", "larger", shown=duration_as_written(age))
            for field, age in ages.items()
        ),
        Locator(
            "keep_size",
            mebibytes(logs.keep_size) if logs.keep_size else sys.maxsize,
            "the oldest logs above that size are deleted",
            "larger",
            shown=logs.keep_size or "no limit",
        ),
    )
    yield Holding("logs", "`cluster logs` no longer shows the collected logs", locators)


def stores(topology: Topology) -> Iterator[Directory]:
    """Yield the files of the receivers. `up` need not ask before a new receiver starts without them."""
    if logs := topology.logs:
        yield Directory(
            name="logs",
            place=("logs",),
            backup=logs.backup,
            nodes=logs.nodes,
            paths=(LOG_DIRECTORY,),
            shared=False,
            mounted=False,
            kept_on=(),
            units=(*([SHIPPER] if logs.is_shipped else []), RECEIVER),
            restore_warning="the logs that have arrived since the backup are set aside",
        )
