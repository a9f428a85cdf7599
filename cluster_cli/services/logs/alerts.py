"""Define the Prometheus alerts about collecting and forwarding logs."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about logs that are not received or not forwarded."""
    if not topology.logs:
        return
    urgent, window = urgent_seconds(monitoring), "1h"
    lag = "(time() - cluster_logs_shipped_until_timestamp_seconds)"
    yield Alert(
        "LogsNotTaken",
        "cluster_logs_taken == 0",
        "warning",
        "log receiver <instance> accepts no logs: its disk is full, its certificate has expired, or its port is"
        " closed. The other nodes queue their logs until their queues are full",
        urgent,
    )
    if not topology.logs.is_shipped:
        return
    yield Alert(
        "LogsNotShipped",
        f"{lag} > {NON_URGENT_FACTOR * urgent}",
        "warning",
        "<instance> has not forwarded the logs of the last <duration> to <endpoint>",
        urgent,
    )
    yield Alert(
        "LogsLost",
        f"increase(cluster_logs_lost_bytes_total[{window}]) > 0",
        "warning",
        "<instance> deleted logs before it could forward them to <endpoint>",
        0,
    )
    yield Alert(
        "LogsRefused",
        f"increase(cluster_logs_refused_records_total[{window}]) > 0",
        "warning",
        "<endpoint> permanently rejected log records that <instance> forwarded",
        0,
    )
