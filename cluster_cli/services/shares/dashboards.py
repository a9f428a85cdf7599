"""Define the dashboard for shares."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Row, Variable, query, yes_no

SELECTOR, LEGEND = '{share=~"$share"}', "{{share}} {{instance}}"

PANELS = (
    yes_no("Bricks", f"cluster_share_copy_up{SELECTOR}", LEGEND, "Whether each node serves its copy."),
    yes_no(
        "Mounts",
        f"cluster_share_mounted{SELECTOR}",
        LEGEND,
        "Whether the share is mounted on each node that uses it.",
        empty_reason="a share need not be mounted on any node",
    ),
    Panel(
        "Files to heal",
        query(f"cluster_share_unhealed_files{SELECTOR}", LEGEND),
        "Files with changes on this node that another brick lacks. The number should return to zero.",
    ),
    Panel(
        "Delay of the other site",
        query(f"min by (share, group) (cluster_share_site_delay_seconds{SELECTOR})", "{{share}} {{group}}"),
        "Age of the copy at the site that does not accept writes.",
        unit="s",
        empty_reason="only a share with two sites has a delay",
    ),
)
DASHBOARDS = (
    Dashboard(
        "shares",
        "Shares",
        "The bricks and mounts of shares, and the files that differ between bricks.",
        (Row("Bricks and mounts", PANELS),),
        (Variable("share", "Share", "cluster_share_copy_up", "share"),),
        applies=lambda topology: topology.shares,
    ),
)
