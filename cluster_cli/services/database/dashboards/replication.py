"""Define the dashboard for databases that have a primary and replicas."""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Row, query, yes_no
from cluster_cli.services.database.dashboards.databases import DATABASE, has_mode

SELECTOR = '{database=~"$database"}'
LEGEND = "{{database}} {{instance}}"

REPLICATION = Dashboard(
    "replication",
    "Replication",
    "The primary, its replicas, and their lag.",
    (
        Row(
            "Primary and replicas",
            (
                Panel(
                    "Primary",
                    query(
                        f"cluster_database_writable{SELECTOR} unless on (instance) cluster_database_quorum", LEGEND
                    ),
                    "The node that accepts writes. There should be exactly one at any time.",
                    "states",
                    value_texts=YES_NO,
                ),
                Panel(
                    "Acknowledging replicas",
                    query(f"cluster_database_acknowledging_replicas{SELECTOR}", LEGEND),
                    "Number of replicas that acknowledge each write. If there are none, writes wait.",
                    limits=(1, 0.5),
                ),
                yes_no(
                    "Running replication",
                    f"cluster_database_replication_running{SELECTOR}",
                    LEGEND,
                    "Whether each replica fetches and applies changes.",
                ),
                Panel(
                    "Replication lag",
                    query(f"cluster_database_lag_seconds{SELECTOR}", LEGEND),
                    "Lag of each replica. Delayed nodes lag on purpose.",
                    unit="s",
                ),
                Panel(
                    "Relay logs",
                    query(
                        "mysql_slave_status_relay_log_space * on (instance) group_left (database)"
                        f" max by (instance, database) (cluster_database_lag_seconds{SELECTOR} >= bool 0)",
                        LEGEND,
                    ),
                    "Size of the relay logs, which hold the changes that are not yet applied.",
                    unit="bytes",
                    empty_reason="MySQL does not report this metric",
                ),
            ),
        ),
    ),
    (DATABASE,),
    applies=has_mode("replication"),
)
