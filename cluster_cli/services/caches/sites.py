"""Caches with a second site."""

from collections.abc import Iterator

from cluster_cli.contract.members import majority
from cluster_cli.topology.caches import REPLICATED, Cache
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem


def nodes_by_site(topology: Topology, cache: Cache) -> dict[str, list[str]]:
    """Return the nodes with a server by their `site`; empty if the cache has no second site."""
    found: dict[str, list[str]] = {}
    for node in cache.nodes if cache.second_site else ():
        if node in topology.nodes:
            found.setdefault(topology.nodes[node].site or "", []).append(node)
    return found


def each_site_can_work_alone(topology: Topology) -> Iterator[Problem]:
    """Report caches in which one site could not take the writes if the other site failed."""
    for name, cache in topology.caches.items():
        if cache.second_site is None or cache.engine not in REPLICATED:
            continue
        path: FieldPath = ("caches", name, "second_site")
        sites, second = nodes_by_site(topology, cache), cache.second_site.site
        if len(sites) != 2 or "" in sites or second not in sites:
            what = f"the nodes of the cache must be at exactly two sites, one of them {second}"
            yield Problem((*path, "site"), what, "set `site` for each of them under `nodes`")
        elif topology.nodes[cache.nodes[0]].site == second:
            what = f"the first node starts as the primary, but {cache.nodes[0]} is at the second site"
            yield Problem(("caches", name, "nodes"), what, "list the nodes of the first site first")
        else:
            yield from (problem for site in sites for problem in problems_of_site(topology, name, site))


def problems_of_site(topology: Topology, name: str, site: str) -> Iterator[Problem]:
    """Report a site with too few servers, or with so many Sentinels that its loss would leave no majority."""
    cache = topology.caches[name]
    if len(nodes_by_site(topology, cache)[site]) < (least := 1 + max(1, cache.min_replicas_to_write)):
        what = f"site {site} needs {least} nodes to take writes alone"
        yield Problem(("caches", name, "nodes"), what, "add a node there")
    others = [node for node in cache.voters if node in topology.nodes and topology.nodes[node].site != site]
    if len(others) < majority(cache.voters):
        hint = "give both sites the same number, and add one at a third site to `sentinels`"
        yield Problem(("caches", name, "second_site"), f"the Sentinels have no majority without site {site}", hint)
