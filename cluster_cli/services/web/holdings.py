"""Declare which fields locate the files of web sites."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.topology.model import Topology

PAGES = "/srv/www"


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield each site's directory. Only with `root` or `php` does it have files that `up` cannot write again."""
    for name, web in topology.web.items():
        root = Locator("root", web.root or f"{PAGES}/{name}", "the files in the old directory are not served")
        if web.root or web.php:
            nodes = Locator("nodes", web.nodes, "files that only the old nodes have are not served", "overlap")
            yield Holding(f"web.{name}", "the files in its directory are no longer served", (root, nodes))
        else:
            yield Holding(f"web.{name}", "", (root,))
