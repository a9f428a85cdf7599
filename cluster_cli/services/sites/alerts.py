"""Alerts about second sites."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import Alert, absent, urgent_seconds
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.site_pairs import pairs


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about second sites. The label `database` names the pair, and `group` one of its sites."""
    now, known = urgent_seconds(monitoring), pairs(topology)
    if not known:
        return
    yield Alert(
        "SiteNotFollowing",
        absent("cluster_site_following", "database", known),
        "critical",
        "the writes of database <database> do not reach its other site",
        now,
    )
    limits = {name: max(1, topology.databases[name].max_lag // SECOND) for name in known}
    yield Alert(
        "SiteLagging",
        " or ".join(
            f'min by (database, group) (cluster_site_delay_seconds{{database="{name}"}}) > {limit}'
            for name, limit in limits.items()
        ),
        "warning",
        "<group> is <duration> behind the active site of database <database>",
        now,
    )
    yield Alert(
        "SitesBothWritable",
        "count by (database) (max by (database, group) (cluster_site_writable) == 1) > 1",
        "critical",
        "both sites of database <database> take writes",
        now,
    )
