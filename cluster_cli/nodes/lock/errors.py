"""Errors for a cluster on which another run is active."""

from collections.abc import Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit


def lock_taken(taken: Mapping[str, Mapping[str, Any]]) -> ClusterError:
    """Return the error for nodes that another run has locked.

    Args:
        taken: The reply of each locked node, by the node's name. A reply names the owner of the lock.
    """
    reply = next(iter(taken.values()))
    by = reply["owner"]
    end = f"kill -INT {by.get('pid', 'PROCESS')}"
    return ClusterError(
        "another run is working on this cluster",
        where=f"{owner_text(by)}, for {reply['age']} s, on {', '.join(taken)}",
        why="two runs would undo each other's work",
        hint=f"wait for it, or stop it on {by.get('host', 'that machine')} with: {end}; "
        f"if that machine is down, the lock expires in {reply['ends_in']} s",
        code=Exit.LOCKED,
    )


def lock_lost(others: Mapping[str, Mapping[str, Any]]) -> ClusterError:
    """Return the error for a run that has lost its lock on the nodes.

    Args:
        others: The replies of the nodes that refused a renewal, by node. Each says that the lock is missing, or
            that another run holds it. Empty if the lock expired without such a reply.
    """
    owners = {owner_text(reply["owner"]): name for name, reply in others.items() if "owner" in reply}
    by = next(iter(owners), "")
    return ClusterError(
        "this run lost its lock on the nodes, and was stopped",
        where=f"{by}, on {owners[by]}" if by else "",
        why="the lock was not renewed (was this machine suspended or offline?), so another run may have started",
        hint="check `cluster status` for an active run, then run the same command again to continue",
        code=Exit.LOCKED,
    )


def lock_not_stored(why: Mapping[str, str]) -> ClusterError:
    """Return the error for nodes that cannot write the lock file.

    Args:
        why: The error message of each of these nodes, by the node's name.
    """
    return ClusterError(
        "a node cannot store the lock of this run",
        where=", ".join(why),
        why=next(iter(why.values())),
        hint="check whether /run on the node is full or read-only",
    )


def owner_text(owner: Mapping[str, Any]) -> str:
    """Return the owner of a lock in words."""
    return f"{owner.get('who')}@{owner.get('host')}, process {owner.get('pid')}, `cluster {owner.get('verb')}`"
