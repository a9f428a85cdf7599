"""Find the backend and the certificate for each host name of a frontend.

The most specific host applies: an exact name, then the longest wildcard, then the routes without a host. Among the
paths of that host, the longest applies. nginx chooses one `server` block by the host name, so each block must have
all paths for its names.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from cluster_cli.topology.frontends import Frontend

ALL = ""  # stands for the host of a route without `hosts`
Paths = tuple[tuple[str, str], ...]  # (path, backend), the longest path first


def hosts(frontend: Frontend, certificates: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return the host names with their paths and certificate, the most specific names first.

    Names with the same paths and certificate share one entry. `certificates` has the certificate of each name; it
    is empty if the engine chooses certificates by itself.
    """
    known = routes(frontend)
    found: dict[tuple[int, Paths, str], list[str]] = {}
    for name in sorted({*known, *certificates, ALL}, key=specificity, reverse=True):
        certificate = next((certificates[each] for each in covering(name, certificates)), "")
        found.setdefault((specificity(name)[0], paths(name, known), certificate), []).append(name)
    return [
        {
            "names": sorted(filter(None, names)),
            "paths": [{"path": path, "backend": backend} for path, backend in there],
            **({"certificate": certificate} if certificate else {}),
        }
        for (_, there, certificate), names in found.items()
        if there or certificate or len(found) > 1
    ]


def routes(frontend: Frontend) -> dict[str, dict[str, str]]:
    """Return the backends of a frontend's routes by host, then by path."""
    found: dict[str, dict[str, str]] = {}
    for route in frontend.routes:
        for host in route.hosts or (ALL,):
            found.setdefault(host.lower(), {}).update(dict.fromkeys(route.paths or ("/",), route.backend))
    return found


def specificity(name: str) -> tuple[int, str]:
    """Return the sort key of a host: exact names are above wildcards, and longer wildcards above shorter ones."""
    return (len(name) if name.startswith("*.") or not name else 1000), name


def covering(name: str, known: Iterable[str]) -> list[str]:
    """Return the hosts among `known` that match a name or a wildcard, the most specific first."""
    found = [each for each in known if each in (name, ALL) or (each[:2] == "*." and name.endswith(each[1:]))]
    return sorted(found, key=specificity, reverse=True)


def paths(name: str, known: Mapping[str, Mapping[str, str]]) -> Paths:
    """Return the paths for a host. It inherits the paths of less specific hosts, unless its own cover them."""
    found: dict[str, str] = {}
    for host in covering(name, known):
        new = {path: to for path, to in known[host].items() if not any(is_below(path, each) for each in found)}
        found |= new
    return tuple(sorted(found.items(), key=lambda row: (-len(row[0]), row[0])))


def is_below(path: str, other: str) -> bool:
    """Return whether a path begins with another one, in whole segments."""
    return path == other or path.startswith(other if other.endswith("/") else f"{other}/")
