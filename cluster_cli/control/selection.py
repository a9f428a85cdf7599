"""Resolve the names in a command to the instances or the sites that it acts on."""

from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.commands import Site
from cluster_cli.control.live import Live
from cluster_cli.topology.problems import did_you_mean


def select_instance[L: Live](instances: Sequence[L], kind: str, name: str | None, node: str | None) -> L:
    """Return the instance that the user named. Raises ClusterError (exit 2), which calls an instance a `kind`.

    Without a name, return the only instance on `node`, or else the only instance. If instances of several
    services are possible, only those of the first service count.
    """
    by_name = {live.name: live for live in reversed(instances)}
    if name and name in by_name:
        return by_name[name]
    if name:
        hint = did_you_mean(name, by_name) or "see: cluster status"
        raise ClusterError(f'there is no {kind} "{name}"', hint=hint, code=Exit.USAGE)
    possible = [live for live in instances if not node or live.is_on(node)]
    kind = possible[0].kind if possible else kind
    names = [live.name for live in possible if live.kind == kind]
    if len(names) == 1:
        return possible[0]
    place = f" on {node}" if node else ""
    reason = f"there are several: {', '.join(names)}" if names else f"the topology has no {kind}{place}"
    raise ClusterError(
        f"no {kind} is specified", why=reason, hint=f"name a {kind} in the command", code=Exit.USAGE
    )


def select_sites[L: Live](sites: Sequence[Site[L]], name: str) -> list[Site[L]]:
    """Return the sites that `name` refers to. Raises ClusterError (exit 2) if there are none.

    `name` is either the name of one entry of a pair, or a value of the nodes' `site` field.
    """
    if named := [site for site in sites if site.pair and site.live.name == name]:
        return [*named, *(site for site in sites if site.location == name and not site.pair)]
    matches = [site for site in sites if site.location == name]
    pairs = [site.pair for site in matches if site.pair]
    if ambiguous := [pair for pair in pairs if pairs.count(pair) > 1]:
        message = f"both {ambiguous[0].first} and {ambiguous[0].second} are at site {name}"
        raise ClusterError(message, hint="name one of them", code=Exit.USAGE)
    if not matches:
        raise unknown_site_error(sites, name)
    return matches


def unknown_site_error[L: Live](sites: Sequence[Site[L]], name: str) -> ClusterError:
    """Return the error for a name that selects none of these sites."""
    if not sites:
        hint = "add one with `second_site`; see docs/how-to/second-site.md"
        return ClusterError("no database or share of this cluster has a second site", hint=hint, code=Exit.USAGE)
    entries = [site.live.name for site in sites if site.pair]
    choices = list(dict.fromkeys([*entries, *(site.location for site in sites if site.location)]))
    hint = did_you_mean(name, choices) or f"choose from: {', '.join(choices)}"
    kinds = dict.fromkeys(site.live.kind for site in sites)
    return ClusterError(f'"{name}" is not a site of a {" or ".join(kinds)}', hint=hint, code=Exit.USAGE)
