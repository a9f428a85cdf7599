"""Give access to the nodes of a running file share."""

from dataclasses import dataclass

from cluster_cli.control.live import (
    Live,
    ProgressReporter,
    RoleApplier,
    ignore_progress,
    refuse_to_apply,
)
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.shares import Share


@dataclass(frozen=True)
class LiveShare(Live):
    """One site of a file share that has two sites."""

    kind, stage = "share", "shares"
    name: str
    share: Share
    workspace: Workspace
    report: ProgressReporter = ignore_progress
    apply: RoleApplier = refuse_to_apply

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the share's nodes: those that store its files in a GlusterFS brick, and the arbiter."""
        return self.share.members
