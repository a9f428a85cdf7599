"""Dashboard of MySQL groups."""

from cluster_cli.services.monitoring.dashboards.panel import DATABASE, YES_NO, Dashboard, Panel, Row, query

OF = '{database=~"$database"}'
# Leaves out Galera nodes, which have the same metrics.
ALONE = " unless on (instance) mysql_global_status_wsrep_cluster_size"
NAMED = "{{database}} {{instance}}"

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
                        f"(cluster_database_writable{OF} and on (instance) cluster_database_quorum{OF}){ALONE}",
                        NAMED,
                    ),
                    "The node that takes writes. The group elects it.",
                    "states",
                    words=YES_NO,
                ),
                Panel(
                    "Quorum",
                    query(f"cluster_database_quorum{OF}{ALONE}", NAMED),
                    "Whether each node is in the group and sees a majority.",
                    "states",
                    words=YES_NO,
                    limits=(1, 0.5),
                ),
                Panel(
                    "Members",
                    query(f"cluster_database_members{OF}{ALONE}", NAMED),
                    "Number of members that each node sees.",
                ),
                Panel(
                    "Serves reads",
                    query(
                        f"(cluster_database_readable{OF} and on (instance) cluster_database_quorum{OF}){ALONE}",
                        NAMED,
                    ),
                    "Whether a node serves reads. A node with too much lag does not.",
                    "states",
                    words=YES_NO,
                    limits=(1, 0.5),
                ),
            ),
        ),
    ),
    (DATABASE,),
    needs="group_replication",
)
