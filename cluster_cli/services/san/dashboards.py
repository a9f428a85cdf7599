"""Define the dashboard for the SAN."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Row, query, yes_no

PANELS = (
    yes_no(
        "Paths",
        "min by (instance, portal) (cluster_san_path_up)",
        "{{instance}} to {{portal}}",
        "Whether each path works for all LUNs.",
    ),
    Panel(
        "Paths of each LUN",
        query("sum by (instance, lun) (cluster_san_path_up)", "{{lun}} {{instance}}"),
        "Without a path, reads and writes wait.",
    ),
)
ROWS = (Row("Paths", PANELS),)
DASHBOARDS = (
    Dashboard(
        "san", "SAN", "The paths from the nodes to their LUNs.", ROWS, applies=lambda topology: topology.san
    ),
)
