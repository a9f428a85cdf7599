"""Define the dashboard for Zabbix."""

from cluster_cli.contract.dashboards import Dashboard, Row, yes_no

PANELS = (
    yes_no(
        "Servers",
        'cluster_unit_active{unit="zabbix-server"}',
        "{{instance}}",
        "Whether each server runs. One of them is active.",
        empty_reason="your own Zabbix has no server here",
    ),
    yes_no(
        "Agents", 'cluster_unit_active{unit=~"zabbix-agent.*"}', "{{instance}}", "Whether each node's agent runs."
    ),
)
ROWS = (Row("Servers and agents", PANELS),)
DASHBOARDS = (
    Dashboard(
        "zabbix",
        "Zabbix",
        "Whether the servers and the agents of Zabbix run.",
        ROWS,
        applies=lambda topology: topology.zabbix,
    ),
)
