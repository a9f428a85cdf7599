"""Find the backend and the certificate for each host name of a frontend.

A request uses the routes of the most specific host that matches. An exact name is the most specific, followed by
the longest wildcard, and finally by the routes without a host. Among that host's paths, the longest match wins.

nginx chooses a single `server` block by the host name and looks at no other block. Each block must therefore list
all paths for its host names, including the paths of less specific hosts.
"""

from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from cluster_cli.topology.frontends import Frontend

ANY_HOST = ""  # stands for the host of a route without `hosts`


class Target(NamedTuple):
    """Where a path leads, and whether it matches only whole segments."""

    backend: str
    whole_segments: bool


Paths = tuple[tuple[str, Target], ...]  # the longest path comes first


def host_entries(frontend: Frontend, certificates: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return the host names with their paths and certificate, the most specific names first.

    Names with the same paths and certificate share one entry. `certificates` maps each name to its certificate.
    That mapping is empty for haproxy, which chooses the certificate by itself.
    """
    host_routes = routes_by_host(frontend)
    groups: dict[tuple[int, Paths, str], list[str]] = {}
    for name in sorted({*host_routes, *certificates, ANY_HOST}, key=specificity, reverse=True):
        certificate = next((certificates[match] for match in matching_hosts(name, certificates)), "")
        groups.setdefault((specificity(name)[0], paths_for_host(name, host_routes), certificate), []).append(name)
    return [
        {
            "names": sorted(filter(None, names)),
            "paths": [path_entry(path, target) for path, target in host_paths],
            **({"certificate": certificate} if certificate else {}),
        }
        for (_, host_paths, certificate), names in groups.items()
        if host_paths or certificate or len(groups) > 1
    ]


def path_entry(path: str, target: Target) -> dict[str, Any]:
    """Return the role variables of a path."""
    return {
        "path": path,
        "backend": target.backend,
        **({} if target.whole_segments else {"whole_segments": False}),
    }


def routes_by_host(frontend: Frontend) -> dict[str, dict[str, Target]]:
    """Return the targets of a frontend's routes by host, then by path."""
    by_host: dict[str, dict[str, Target]] = {}
    for route in frontend.routes:
        target = Target(route.backend, route.whole_segments)
        for host in route.hosts or (ANY_HOST,):
            by_host.setdefault(host.lower(), {}).update(dict.fromkeys(route.paths or ("/",), target))
    return by_host


def specificity(name: str) -> tuple[int, str]:
    """Return the sort key of a host: exact names rank above wildcards, and longer wildcards above shorter."""
    return (len(name) if name.startswith("*.") or not name else 1000), name


def matching_hosts(name: str, candidates: Iterable[str]) -> list[str]:
    """Return the hosts in `candidates` that match `name`, the most specific first. `name` may be a wildcard."""
    matches = [
        host for host in candidates if host in (name, ANY_HOST) or (host[:2] == "*." and name.endswith(host[1:]))
    ]
    return sorted(matches, key=specificity, reverse=True)


def paths_for_host(name: str, host_routes: Mapping[str, Mapping[str, Target]]) -> Paths:
    """Return the paths for a host.

    The host also inherits the paths of less specific hosts. A path is not inherited if it equals or lies below a
    path that the host already has.
    """
    targets: dict[str, Target] = {}
    for host in matching_hosts(name, host_routes):
        inherited = {
            path: target
            for path, target in host_routes[host].items()
            if not any(is_below(path, prefix, own.whole_segments) for prefix, own in targets.items())
        }
        targets |= inherited
    return tuple(sorted(targets.items(), key=lambda row: (-len(row[0]), row[0])))


def is_below(path: str, other: str, whole_segments: bool) -> bool:
    """Return whether `path` equals `other` or lies below it."""
    return path == other or path.startswith(f"{other}/" if whole_segments and other[-1] != "/" else other)
