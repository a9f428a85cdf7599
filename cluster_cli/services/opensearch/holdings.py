"""Declare what the receivers cannot put into the index again, and the version that has written its files."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.contract.log_search import log_search
from cluster_cli.contract.stores import Unsaved
from cluster_cli.services.opensearch.variables import SECTION
from cluster_cli.topology.model import Topology

SAVED_OBJECTS = "the searches and dashboards that were saved in OpenSearch Dashboards"


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the index, and what users have saved in it."""
    if not (search := log_search(topology)):
        return
    version = Locator(
        "version",
        int("".join(part.zfill(2) for part in search.version.split("."))),
        "OpenSearch would refuse to start on the newer files",
        "larger",
        refused=True,
        shown=search.version,
    )
    if not search.dashboards:
        yield Holding("logs.search", "", (version,))
        return
    # A change between one node and several starts with no data.
    nodes = search.nodes if len(search.nodes) > 1 else (f"only {search.nodes[0]}",)
    effect = f"{SAVED_OBJECTS} are lost"
    yield Holding("logs.search", effect, (version, Locator("nodes", nodes, effect, "overlap")))


def stores(topology: Topology) -> Iterator[Unsaved]:
    """Yield what users have saved in Dashboards."""
    if (search := log_search(topology)) and search.dashboards:
        reason = "only OpenSearch Dashboards can export its saved objects"
        yield Unsaved("log-dashboards", "service", (*SECTION, "dashboards"), reason)
