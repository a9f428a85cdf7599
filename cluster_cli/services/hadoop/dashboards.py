"""Define the dashboard for Hadoop."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Query, Row, query, yes_no

SERVERS = (
    yes_no(
        "Servers",
        "max by (server, node) (cluster_hadoop_server_up)",
        "{{server}} {{node}}",
        "Whether each server works.",
    ),
    Panel(
        "Active servers",
        query("cluster_hadoop_active", "{{server}} {{instance}}"),
        "One server of each kind is active.",
        "states",
        value_texts={0: "standby", 1: "active"},
    ),
)
HDFS = (
    Panel(
        "Room",
        (Query("max(cluster_hadoop_used_bytes)", "used"), Query("max(cluster_hadoop_free_bytes)", "free")),
        "The space on the DataNodes, with all copies.",
        unit="bytes",
        stacked=True,
    ),
    Panel(
        "Blocks at risk",
        (
            Query("max(cluster_hadoop_blocks_lacking_copies)", "too few copies"),
            Query("max(cluster_hadoop_missing_blocks)", "no copy"),
        ),
        "Both should return to zero.",
    ),
    yes_no("Accepts writes", "1 - max(cluster_hadoop_safe_mode)", "HDFS", "In safe mode, HDFS accepts no writes."),
)
ROWS = (Row("Servers", SERVERS), Row("HDFS", HDFS))
DASHBOARDS = (
    Dashboard(
        "hadoop",
        "Hadoop",
        "The servers of Hadoop, and the room and the blocks of HDFS.",
        ROWS,
        applies=lambda topology: topology.hadoop,
    ),
)
