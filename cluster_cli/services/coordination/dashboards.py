"""Define the dashboards for etcd and ZooKeeper."""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Row, query, yes_no
from cluster_cli.services.coordination.alerts import FULL_PERCENT
from cluster_cli.services.coordination.engines import ENGINES

LEGEND = "{{instance}}"


def dashboard(engine: str, title: str, majority: str, leader: str, *load: Panel) -> Dashboard:
    """Return an engine's dashboard. `majority` and `leader` name the metrics with the state of each member."""
    members = (
        yes_no("Majority", majority, LEGEND, "Whether each member is part of a majority with a leader."),
        Panel("Leader", query(leader, LEGEND), "The member that orders the writes.", "states", value_texts=YES_NO),
    )
    data = Panel(
        "Data",
        query(ENGINES[engine].used_percent_expr, LEGEND),
        "Used part of the data limit. At 100 %, writes fail.",
        unit="percent",
        limits=(FULL_PERCENT, 100),
    )
    return Dashboard(
        engine,
        title,
        f"The members of {title}, its data and its load.",
        (Row("Members", members), Row("Data and load", (data, *load))),
        applies=lambda topology: any(service.engine == engine for service in topology.coordination.values()),
    )


ETCD = dashboard(
    "etcd",
    "etcd",
    "etcd_server_has_leader",
    "etcd_server_is_leader",
    Panel("Keys", query("etcd_debugging_mvcc_keys_total", LEGEND), "Number of keys."),
    Panel(
        "Writes",
        query("rate(etcd_server_proposals_applied_total[$__rate_interval])", LEGEND),
        "Changes that each member applies per second.",
        unit="ops",
    ),
    Panel("Waiting writes", query("etcd_server_proposals_pending", LEGEND), "Changes that are not yet committed."),
    Panel(
        "Disk latency",
        query("histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))", LEGEND),
        "99 % of the writes reach the disk within this time. A slow disk causes elections.",
        unit="s",
    ),
    Panel(
        "Elections",
        query("increase(etcd_server_leader_changes_seen_total[1h])", LEGEND),
        "Changes of the leader within the last hour.",
    ),
)
ZOOKEEPER = dashboard(
    "zookeeper",
    "ZooKeeper",
    "cluster_zookeeper_majority",
    "cluster_zookeeper_leader",
    Panel("Keys", query("cluster_zookeeper_keys", LEGEND), "Number of znodes."),
    Panel("Clients", query("cluster_zookeeper_connections", LEGEND), "Open connections."),
    Panel("Waiting requests", query("cluster_zookeeper_waiting_requests", LEGEND), "Requests in the queue."),
    Panel(
        "Latency",
        query("cluster_zookeeper_latency_milliseconds", LEGEND),
        "Average time for a request since the server started.",
        unit="ms",
    ),
)
DASHBOARDS = (ETCD, ZOOKEEPER)
