"""Define the dashboard for Galera groups.

The metrics are described in Galera's documentation, "Galera status variables".
"""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Query, Row, query
from cluster_cli.services.database.dashboards.databases import (
    DATABASE,
    DATABASE_JOIN,
    current_value,
    has_mode,
    rate,
)

SELECTOR = '{database=~"$database"}'

GALERA = Dashboard(
    "galera",
    "Galera",
    "Members of the group, and causes of slow writes.",
    (
        Row(
            "Group",
            (
                Panel(
                    "Quorum",
                    query(
                        f"cluster_database_quorum{SELECTOR}"
                        " and on (instance) mysql_global_status_wsrep_cluster_size",
                        "{{instance}}",
                    ),
                    "Whether each node sees a majority.",
                    "states",
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                ),
                Panel(
                    "Members",
                    query(current_value("wsrep_cluster_size"), "{{database}} {{instance}}"),
                    "Number of members that each node sees, including the arbiter.",
                ),
                Panel(
                    "Node state",
                    query(current_value("wsrep_local_state"), "{{database}} {{instance}}"),
                    "State of each node in the group. The normal state is `synced`.",
                    "states",
                    value_texts={1: "joining", 2: "donor", 3: "joined", 4: "synced"},
                ),
                Panel(
                    "Replication latency",
                    query(
                        f"mysql_galera_evs_repl_latency_avg_seconds {DATABASE_JOIN}", "{{database}} {{instance}}"
                    ),
                    "Average latency of group communication. A commit takes at least this long.",
                    unit="s",
                ),
            ),
        ),
        Row(
            "Writes",
            (
                Panel(
                    "Flow control",
                    query(current_value("wsrep_flow_control_paused"), "{{database}} {{instance}}"),
                    "Share of the time in which the group waited for a slow node.",
                    unit="percentunit",
                ),
                Panel(
                    "Receive queue",
                    query(current_value("wsrep_local_recv_queue"), "{{database}} {{instance}}"),
                    "Write sets that are not applied yet. A growing queue triggers flow control.",
                ),
                Panel(
                    "Send queue",
                    query(current_value("wsrep_local_send_queue"), "{{database}} {{instance}}"),
                    "Local write sets that are not sent yet. A long queue indicates a slow network.",
                ),
                Panel(
                    "Replication traffic",
                    (
                        Query(rate("wsrep_replicated_bytes"), "{{database}} {{instance}} sent"),
                        Query(rate("wsrep_received_bytes"), "{{database}} {{instance}} received"),
                    ),
                    "Bytes of write sets per second.",
                    unit="Bps",
                ),
                Panel(
                    "Conflicts",
                    (
                        Query(rate("wsrep_local_cert_failures"), "{{database}} {{instance}} refused"),
                        Query(rate("wsrep_local_bf_aborts"), "{{database}} {{instance}} aborted"),
                    ),
                    "Transactions per second that conflict with those of other nodes. Clients get an error.",
                    unit="ops",
                ),
                Panel(
                    "Parallelism",
                    query(current_value("wsrep_cert_deps_distance"), "{{database}} {{instance}}"),
                    "Number of write sets that can be applied in parallel.",
                ),
            ),
        ),
    ),
    (DATABASE,),
    applies=has_mode("galera"),
)
