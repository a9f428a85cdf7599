"""Convert the paths of nginx's locations to routes that match the same requests."""

from collections.abc import Sequence
from typing import Any

from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.source import ReviewNote, Sourced


def route(path: str, backend: Sourced) -> dict[str, Any]:
    """Return the fields of a route for a location. `location /app` also matches /app.php."""
    paths = {} if path == "/" else {"paths": [path]}
    return {**paths, **({} if path.endswith("/") else {"whole_segments": False}), "backend": backend}


def slash_redirects(sites: Sequence[Directive], notes: list[ReviewNote]) -> list[Directive]:
    """Return locations that redirect /app to /app/, which nginx does by itself for `location /app/`.

    All sites of a frontend share its `config`. If they need different redirects, add review notes instead.
    """
    needed = []
    for site in sites:
        locations = {location.args[0]: location for location in site.all("location")}
        needed.append(
            {
                path: item
                for path, item in locations.items()
                if path[-1] == "/" and path[:-1] not in ("", *locations)
            }
        )
    shared = {path: item for path, item in needed[0].items() if all(path in other for other in needed)}
    notes += [
        ReviewNote(item.source, item.words, f"{path[:-1]} will no longer be redirected to {path}, but forwarded")
        for locations in needed
        for path, item in locations.items()
        if path not in shared
    ]
    return [
        Directive(
            "location",
            ("=", path[:-1]),
            (Directive("return", ("301", f"{path}$is_args$args"), None, item.source),),
            item.source,
        )
        for path, item in shared.items()
    ]
