"""Group the nodes of a two-site cache by site, and validate that each site can work alone."""

from collections.abc import Iterator

from cluster_cli.contract.members import majority
from cluster_cli.topology.caches import REPLICATED_ENGINES, Cache
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem


def nodes_by_site(topology: Topology, cache: Cache) -> dict[str, list[str]]:
    """Return the cache's data nodes, grouped by `site`; empty if the cache has no second site."""
    by_site: dict[str, list[str]] = {}
    for node in cache.nodes if cache.second_site else ():
        if node in topology.nodes:
            by_site.setdefault(topology.nodes[node].site or "", []).append(node)
    return by_site


def check_sites_can_work_alone(topology: Topology) -> Iterator[Problem]:
    """Report caches in which one site could not accept writes if the other site failed."""
    for name, cache in topology.caches.items():
        if cache.second_site is None or cache.engine not in REPLICATED_ENGINES:
            continue
        path: FieldPath = ("caches", name, "second_site")
        sites, second_site = nodes_by_site(topology, cache), cache.second_site.site
        if len(sites) != 2 or "" in sites or second_site not in sites:
            message = f"the nodes of the cache must be at exactly two sites, one of which is `{second_site}`"
            yield Problem((*path, "site"), message, "set `site` for each of these nodes in the section `nodes`")
        elif topology.nodes[cache.nodes[0]].site == second_site:
            message = f"the first node starts as the primary, but {cache.nodes[0]} is at the second site"
            yield Problem(("caches", name, "nodes"), message, "begin the list with a node at the first site")
        else:
            yield from (problem for site in sites for problem in problems_of_site(topology, name, site))


def problems_of_site(topology: Topology, name: str, site: str) -> Iterator[Problem]:
    """Report a site that has too few servers, or whose failure would leave the Sentinels without a majority."""
    cache = topology.caches[name]
    if len(nodes_by_site(topology, cache)[site]) < (minimum := 1 + max(1, cache.min_replicas_to_write)):
        message = f"site `{site}` needs {minimum} nodes to accept writes on its own"
        yield Problem(("caches", name, "nodes"), message, "add a node at that site")
    other_voters = [node for node in cache.voters if node in topology.nodes and topology.nodes[node].site != site]
    if len(other_voters) < majority(cache.voters):
        hint = "in `sentinels`, list equally many nodes at both sites, and one node at a third site"
        yield Problem(
            ("caches", name, "second_site"), f"the Sentinels lose their majority if site `{site}` fails", hint
        )
