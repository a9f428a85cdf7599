"""Declare which databases and shares are second sites, and of what."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import all_pairs


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the field `second_site` of each pair."""
    for pair in all_pairs(topology):
        effect = "this site would replicate other data than it has"
        advice = f"give the other {pair.kind} a new second site on empty nodes"
        yield Holding(
            ".".join(map(str, pair.path)),
            "the two sites no longer get each other's writes",
            (Locator("of", pair.first, effect, refused=True, advice=advice),),
        )
