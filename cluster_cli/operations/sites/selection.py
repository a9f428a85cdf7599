"""Find the sites of databases, shares and caches that a command names."""

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.services.caches.sites import nodes_by_site
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import did_you_mean
from cluster_cli.topology.site_pairs import Pair, all_pairs


def caches_at(topology: Topology, site: str) -> list[str]:
    """Return the two-site caches that have nodes at this site."""
    return [name for name, cache in topology.caches.items() if site in nodes_by_site(topology, cache)]


def named_sites(topology: Topology, name: str, *, or_caches: bool = False) -> list[str]:
    """Return the database or share with this name, or else all with two sites whose nodes have `site: NAME`.

    Raises ClusterError (exit 2) if there is none, unless `or_caches` is set and a cache has that site.
    """
    places = {site: place_of(topology, pair, site) for pair in all_pairs(topology) for site in pair.sites}
    if name in places:
        return [name]
    found = [site for site, place in places.items() if place == name]
    if both := [pair for pair in all_pairs(topology) if set(pair.sites) <= set(found)]:
        what = f"both {both[0].first} and {both[0].second} are at site {name}"
        raise ClusterError(what, hint="name one of them", code=Exit.USAGE)
    if found or (or_caches and caches_at(topology, name)):
        return found
    cached = [site for cache in topology.caches.values() if or_caches for site in nodes_by_site(topology, cache)]
    if not places and not cached:
        hint = "add one with `second_site`; see docs/how-to/second-site.md"
        raise ClusterError("no database or share of this cluster has a second site", hint=hint, code=Exit.USAGE)
    known = list(dict.fromkeys([*places, *filter(None, places.values()), *cached]))
    hint = did_you_mean(name, known) or f"choose from: {', '.join(known)}"
    kinds = dict.fromkeys([*(pair.kind for pair in all_pairs(topology)), *(["cache"] if cached else [])])
    raise ClusterError(f'"{name}" is not a site of a {" or ".join(kinds)}', hint=hint, code=Exit.USAGE)


def place_of(topology: Topology, pair: Pair, name: str) -> str | None:
    """Return the `site` that all nodes with data have; None if they have none, or different ones."""
    places = {
        topology.nodes[node].site
        for node in (topology.shares if pair.is_share else topology.databases)[name].nodes
    }
    return places.pop() if len(places) == 1 else None
