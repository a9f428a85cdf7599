"""The commands for caches. After a failure, a cache's nodes rejoin by themselves."""

from collections.abc import Iterator

from cluster_cli.control.caches import switchover
from cluster_cli.control.caches.live import LiveCache
from cluster_cli.control.caches.sites import Promotion, Switch
from cluster_cli.control.commands import Control, Site
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.caches.sites import nodes_by_site
from cluster_cli.services.caches.variables import redis_caches


def replicated_caches(workspace: Workspace) -> list[LiveCache]:
    """Return the caches that have a primary."""
    return [LiveCache(name, cache, workspace) for name, cache in redis_caches(workspace.topology).items()]


def cache_sites(workspace: Workspace) -> Iterator[Site[LiveCache]]:
    """Yield both sites of each cache that has two."""
    for name, cache in workspace.topology.caches.items():
        for site in nodes_by_site(workspace.topology, cache):
            yield Site(LiveCache(name, cache, workspace, site=site), site)


CACHES = Control[LiveCache, LiveCache](
    LiveCache.kind,
    instances=replicated_caches,
    commands={"switchover": switchover},
    sites=cache_sites,
    site_commands={"site-switch": Switch(), "site-promote": Promotion()},
)
