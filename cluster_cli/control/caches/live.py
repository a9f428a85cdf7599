"""Give access to the nodes of a running cache."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from cluster_cli.control.live import (
    Live,
    ProgressReporter,
    RoleApplier,
    collect_outcomes,
    ignore_progress,
    refuse_to_apply,
)
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.caches.status import QUERY, describe_cache
from cluster_cli.topology.caches import Cache

TIMEOUT_SECONDS = 45.0  # generous, because Sentinel needs up to 10 s to notice which replica is to be promoted


@dataclass(frozen=True)
class LiveCache(Live):
    """A running cache. For a change of site, `site` is the site that is to have the primary."""

    kind, stage = "cache", "caches"
    name: str
    cache: Cache
    workspace: Workspace
    report: ProgressReporter = ignore_progress
    apply: RoleApplier = refuse_to_apply
    site: str = ""

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes that hold the cache's data."""
        return self.cache.nodes

    def state(self) -> Mapping[str, Any]:
        """Return the cache's entry in the status document."""
        outcomes = collect_outcomes(self, self.cache.members, QUERY, TIMEOUT_SECONDS)
        replies: dict[str, Any] = {node: outcome.json({}) for node, outcome in outcomes.items()}
        return describe_cache(self.workspace.topology, self.cache, replies)


def describe_nodes(state: Mapping[str, Any]) -> tuple[str, ...]:
    """Return one line about the state of each node, for plans and errors."""
    return tuple(f"{node}: {row['state'] or 'does not answer'}" for node, row in state["nodes"].items())
