"""Define the dashboard for MySQL Group Replication."""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Row, query, yes_no
from cluster_cli.services.database.dashboards.databases import DATABASE, has_mode

SELECTOR = '{database=~"$database"}'
# Galera nodes report the same metrics as Group Replication nodes. Append this clause to exclude the Galera nodes.
WITHOUT_GALERA = " unless on (instance) mysql_global_status_wsrep_cluster_size"
LEGEND = "{{database}} {{instance}}"

GROUP_REPLICATION = Dashboard(
    "group_replication",
    "Group replication",
    "Members of the group, and its primary.",
    (
        Row(
            "Group",
            (
                Panel(
                    "Primary",
                    query(
                        f"(cluster_database_writable{SELECTOR}"
                        f" and on (instance) cluster_database_quorum{SELECTOR}){WITHOUT_GALERA}",
                        LEGEND,
                    ),
                    "The node that accepts writes. The group elects this node.",
                    "states",
                    value_texts=YES_NO,
                ),
                yes_no(
                    "Quorum",
                    f"cluster_database_quorum{SELECTOR}{WITHOUT_GALERA}",
                    LEGEND,
                    "Whether each node is in the group and sees a majority.",
                ),
                Panel(
                    "Members",
                    query(f"cluster_database_members{SELECTOR}{WITHOUT_GALERA}", LEGEND),
                    "Number of members that each node sees.",
                ),
                Panel(
                    "Serves reads",
                    query(
                        f"(cluster_database_readable{SELECTOR}"
                        f" and on (instance) cluster_database_quorum{SELECTOR}){WITHOUT_GALERA}",
                        LEGEND,
                    ),
                    "Whether a node serves reads. A node with too much lag does not.",
                    "states",
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                ),
            ),
        ),
    ),
    (DATABASE,),
    applies=has_mode("group_replication"),
)
