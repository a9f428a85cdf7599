"""Define the dashboard for Ceph."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Query, Row, query, yes_no

HEALTH = (
    Panel(
        "Health",
        query("max(cluster_ceph_health)"),
        "What Ceph says about itself.",
        "states",
        value_texts={0: "ok", 1: "warning", 2: "error"},
        limits=(1, 2),
    ),
    Panel(
        "Failing checks",
        query("max by (check) (cluster_ceph_check)", "{{check}}"),
        "The health checks that Ceph reports.",
        empty_reason="a healthy Ceph reports none",
    ),
    Panel(
        "Monitors in quorum",
        query("max(cluster_ceph_monitors_in_quorum)", "monitors"),
        "Ceph stops without a majority.",
    ),
    yes_no("Disks", "min by (osd, node) (cluster_ceph_osd_up)", "{{node}} osd.{{osd}}", "Whether each OSD is up."),
)
DATA = (
    Panel(
        "Room",
        (Query("max(cluster_ceph_used_bytes)", "used"), Query("max(cluster_ceph_total_bytes)", "total")),
        "The raw space, with all copies.",
        unit="bytes",
    ),
    Panel(
        "Use of each disk",
        query("max by (osd, node) (cluster_ceph_osd_used_ratio)", "{{node}} osd.{{osd}}"),
        "One full disk stops the writes.",
        unit="percentunit",
        scale_max=1,
    ),
    Panel(
        "Placement groups",
        query("max by (state) (cluster_ceph_placement_groups)", "{{state}}"),
        "Inactive groups serve no client.",
    ),
    Panel(
        "Objects to copy",
        query("max(cluster_ceph_objects_to_copy)", "objects"),
        "The work of a recovery. It should return to zero.",
    ),
)
ROWS = (Row("Health", HEALTH), Row("Data", DATA))
DASHBOARDS = (
    Dashboard(
        "ceph", "Ceph", "The health, the disks and the room of Ceph.", ROWS, applies=lambda topology: topology.ceph
    ),
)
