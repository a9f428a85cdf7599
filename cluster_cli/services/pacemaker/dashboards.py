"""Define the dashboard for Pacemaker."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Row, query, yes_no

MEMBERS = (
    yes_no("Quorum", "cluster_pacemaker_quorum", "{{instance}}", "Whether each member belongs to the majority."),
    yes_no(
        "Links",
        "cluster_pacemaker_link_up",
        "{{instance}} to {{node}}, link {{link}}",
        "Whether Corosync reaches the other members.",
    ),
    yes_no(
        "Quorum device",
        "cluster_pacemaker_quorum_device_up",
        "{{instance}}",
        "Whether each member reaches it.",
        empty_reason="a cluster need not have one",
    ),
    Panel(
        "Failed fencing",
        query("max by (node) (cluster_pacemaker_fencing_failed)", "{{node}}"),
        "The resources of such a node start nowhere else.",
        empty_reason="fencing has not failed",
    ),
)
RESOURCES = (
    yes_no(
        "Running",
        "max by (resource) (cluster_pacemaker_resource_running)",
        "{{resource}}",
        "Whether each resource runs.",
    ),
    Panel(
        "Places",
        query("cluster_pacemaker_resource_here == 1", "{{resource}} on {{instance}}"),
        "Where each resource runs.",
        "states",
        value_texts={1: "here"},
    ),
    yes_no(
        "Copies of DRBD",
        'node_drbd_disk_state_is_up_to_date{node="local"}',
        "{{device}} {{instance}}",
        "Whether each copy is up to date.",
        empty_reason="only a cluster with DRBD has copies",
    ),
)
ROWS = (Row("Members", MEMBERS), Row("Resources", RESOURCES))
DASHBOARDS = (
    Dashboard(
        "pacemaker",
        "Pacemaker",
        "The members and the resources of Pacemaker, and the copies of DRBD.",
        ROWS,
        applies=lambda topology: topology.pacemaker,
    ),
)
