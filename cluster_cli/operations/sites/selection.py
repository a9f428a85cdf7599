"""Resolve the site name in a command to the databases, shares and caches at that site."""

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.services.caches.sites import nodes_by_site
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import did_you_mean
from cluster_cli.topology.site_pairs import Pair, all_pairs


def caches_at(topology: Topology, site: str) -> list[str]:
    """Return the two-site caches that have nodes at this site."""
    return [name for name, cache in topology.caches.items() if site in nodes_by_site(topology, cache)]


def resolve_site_name(topology: Topology, name: str, *, allow_caches: bool = False) -> list[str]:
    """Return the names of the two-site databases and shares that `name` refers to.

    `name` is either the name of one database or share, or a value of the nodes' `site` setting. Such a value
    selects the databases and shares on those nodes. Raises ClusterError (exit 2) if nothing matches. With
    `allow_caches`, a site that has only caches is not an error, and the result is empty.
    """
    site_settings = {
        site: site_setting(topology, pair, site) for pair in all_pairs(topology) for site in pair.sites
    }
    if name in site_settings:
        return [name]
    matches = [site for site, setting in site_settings.items() if setting == name]
    if ambiguous := [pair for pair in all_pairs(topology) if set(pair.sites) <= set(matches)]:
        message = f"both {ambiguous[0].first} and {ambiguous[0].second} are at site {name}"
        raise ClusterError(message, hint="name one of them", code=Exit.USAGE)
    if matches or (allow_caches and caches_at(topology, name)):
        return matches
    cache_sites = [
        site for cache in topology.caches.values() if allow_caches for site in nodes_by_site(topology, cache)
    ]
    if not site_settings and not cache_sites:
        hint = "add one with `second_site`; see docs/how-to/second-site.md"
        raise ClusterError("no database or share of this cluster has a second site", hint=hint, code=Exit.USAGE)
    choices = list(dict.fromkeys([*site_settings, *filter(None, site_settings.values()), *cache_sites]))
    hint = did_you_mean(name, choices) or f"choose from: {', '.join(choices)}"
    kinds = dict.fromkeys([*(pair.kind for pair in all_pairs(topology)), *(["cache"] if cache_sites else [])])
    raise ClusterError(f'"{name}" is not a site of a {" or ".join(kinds)}', hint=hint, code=Exit.USAGE)


def site_setting(topology: Topology, pair: Pair, name: str) -> str | None:
    """Return the `site` setting of the data nodes of a database or share, or None if the nodes' values differ."""
    site_settings = {
        topology.nodes[node].site
        for node in (topology.shares if pair.is_share else topology.databases)[name].nodes
    }
    return site_settings.pop() if len(site_settings) == 1 else None
