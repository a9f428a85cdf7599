"""Alerts about second sites."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import Alert, absent_expr, urgent_seconds
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.site_pairs import Pair, pairs, share_pairs, share_site_settings


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about second sites.

    In the metrics, the label `database` or `share` identifies both sites together. The label `group` identifies
    one of the two sites.
    """
    if pairs(topology):
        yield from database_alerts(topology, urgent_seconds(monitoring))
    if share_pairs(topology):
        yield from share_alerts(topology, urgent_seconds(monitoring))


def share_alerts(topology: Topology, urgent: int) -> Iterator[Alert]:
    """Yield the alerts about shares with two sites."""
    pairs_by_name = share_pairs(topology)
    yield Alert(
        "ShareSiteNotFollowing",
        absent_expr("cluster_share_site_following", "share", pairs_by_name),
        "critical",
        "no node reports that share <share> is being replicated to its other site",
        urgent,
    )
    yield Alert(
        "ShareSiteLagging",
        " or ".join(
            f'min by (share, group) (cluster_share_site_delay_seconds{{share="{name}"}})'
            f" > {share_site_settings(topology, pair).max_lag // SECOND}"
            for name, pair in pairs_by_name.items()
        ),
        "warning",
        "<group> is <duration> behind the active site of share <share>",
        urgent,
    )
    yield Alert(
        "ShareSitesBothWritable",
        "count by (share) (max by (share, group) (cluster_share_site_writable) == 1) > 1",
        "critical",
        "both sites of share <share> accept writes",
        urgent,
    )


def database_alerts(topology: Topology, urgent: int) -> Iterator[Alert]:
    """Yield the alerts about databases with two sites."""
    pairs_by_name = pairs(topology)
    yield Alert(
        "SiteNotFollowing",
        absent_expr("cluster_site_following", "database", pairs_by_name),
        "critical",
        "no node reports that database <database> is being replicated to its other site",
        urgent,
    )
    yield Alert(
        "SiteLagging",
        " or ".join(expr for pair in pairs_by_name.values() for expr in lag_exprs(topology, pair)),
        "warning",
        "<group> is <duration> behind the active site of database <database>",
        urgent,
    )
    yield Alert(
        "SitesBothWritable",
        "count by (database) (max by (database, group) (cluster_site_writable) == 1) > 1",
        "critical",
        "both sites of database <database> accept writes",
        urgent,
    )


def lag_exprs(topology: Topology, pair: Pair) -> Iterator[str]:
    """Yield one PromQL expression per site. The expression matches if the site's lag exceeds its `max_lag`."""
    for site, operator in ((pair.first, "="), (pair.second, "!=")):
        delay = f'cluster_site_delay_seconds{{database="{pair.first}",group{operator}"{pair.first}"}}'
        yield f"min by (database, group) ({delay}) > {max(1, topology.databases[site].max_lag // SECOND)}"
