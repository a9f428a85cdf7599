"""Alerts about second sites."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import Alert, absent, urgent_seconds
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.site_pairs import Pair, pairs, share_pairs, share_site


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about second sites. The label `database` or `share` names the pair, and `group` a site."""
    if pairs(topology):
        yield from database_alerts(topology, urgent_seconds(monitoring))
    if share_pairs(topology):
        yield from share_alerts(topology, urgent_seconds(monitoring))


def share_alerts(topology: Topology, now: int) -> Iterator[Alert]:
    """Yield the alerts about shares with two sites."""
    known = share_pairs(topology)
    yield Alert(
        "ShareSiteNotFollowing",
        absent("cluster_share_site_following", "share", known),
        "critical",
        "the files of share <share> do not reach its other site",
        now,
    )
    yield Alert(
        "ShareSiteLagging",
        " or ".join(
            f'min by (share, group) (cluster_share_site_delay_seconds{{share="{name}"}})'
            f" > {share_site(topology, pair).max_lag // SECOND}"
            for name, pair in known.items()
        ),
        "warning",
        "<group> is <duration> behind the active site of share <share>",
        now,
    )
    yield Alert(
        "ShareSitesBothWritable",
        "count by (share) (max by (share, group) (cluster_share_site_writable) == 1) > 1",
        "critical",
        "both sites of share <share> take writes",
        now,
    )


def database_alerts(topology: Topology, now: int) -> Iterator[Alert]:
    """Yield the alerts about databases with two sites."""
    known = pairs(topology)
    yield Alert(
        "SiteNotFollowing",
        absent("cluster_site_following", "database", known),
        "critical",
        "the writes of database <database> do not reach its other site",
        now,
    )
    yield Alert(
        "SiteLagging",
        " or ".join(expr for pair in known.values() for expr in lagging(topology, pair)),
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


def lagging(topology: Topology, pair: Pair) -> Iterator[str]:
    """Yield PromQL for each site of a database that has a result if the site exceeds its own `max_lag`."""
    for site, operator in ((pair.first, "="), (pair.second, "!=")):
        delay = f'cluster_site_delay_seconds{{database="{pair.first}",group{operator}"{pair.first}"}}'
        yield f"min by (database, group) ({delay}) > {max(1, topology.databases[site].max_lag // SECOND)}"
