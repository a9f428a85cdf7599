"""The redundant nodes of each share: the nodes that store the files, and the nodes that vote."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.document import Document
from cluster_cli.contract.members import Members, fixed_size_hint, majority
from cluster_cli.services.shares.status import STATUS
from cluster_cli.services.shares.variables import OLD_RELEASE, gluster_shares
from cluster_cli.topology.model import Topology


def members(topology: Topology) -> Iterator[Members]:
    """Yield two groups for each share: its data nodes, and its voters.

    The voters are the data nodes and the arbiter, if there is one. An arbiter votes but stores no file contents.
    """
    for name, share in gluster_shares(topology).items():
        is_healthy, field = partial(is_brick_up, name), f"shares.{name}"
        yield Members(
            "share",
            name,
            share.nodes,
            is_healthy=is_healthy,
            has_replicas=True,
            backlog=partial(unhealed_count, name),
            copying_units=("glusterd",),
            removal_hint=fixed_size_hint(f"{field}.nodes"),
        )
        needed, removal_hint = majority(share.members), fixed_size_hint(f"{field}.arbiter")
        yield Members(
            "share", name, share.members, needed, is_healthy, removal_hint=removal_hint, closed_release=OLD_RELEASE
        )


def is_brick_up(name: str, document: Document, node: str) -> bool:
    """Return whether a node's brick (its GlusterFS copy) of the share `name` is up."""
    return STATUS.of(document)[name]["copies"][node]


def unhealed_count(name: str, document: Document) -> int:
    """Return the number of files that are not yet the same on all bricks of the share `name`."""
    return STATUS.of(document)[name]["unhealed"] or 0
