"""Define the dashboard for Spark."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Query, Row, query, yes_no

SERVERS = (
    yes_no(
        "Servers",
        "cluster_spark_server_up",
        "{{server}} {{instance}}",
        "Whether each master and history server answers.",
    ),
    Panel(
        "Active master",
        query("cluster_spark_master_active", "{{instance}}"),
        "One master is active.",
        "states",
        value_texts={0: "standby", 1: "active"},
    ),
    yes_no(
        "Workers",
        "max by (node) (cluster_spark_worker_alive)",
        "{{node}}",
        "Whether the active master knows each worker.",
    ),
)
WORK = (
    Panel(
        "Cores",
        (Query("max(cluster_spark_cores_used)", "in use"), Query("max(cluster_spark_cores)", "all")),
        "If all are in use, further applications wait.",
    ),
    Panel(
        "Applications",
        (
            Query("max(cluster_spark_applications_running)", "running"),
            Query("max(cluster_spark_applications_waiting)", "waiting"),
        ),
        "The applications that the active master knows.",
        stacked=True,
    ),
)
ROWS = (Row("Servers", SERVERS), Row("Work", WORK))
DASHBOARDS = (
    Dashboard(
        "spark",
        "Spark",
        "The servers, the cores and the applications of Spark.",
        ROWS,
        applies=lambda topology: topology.spark,
    ),
)
