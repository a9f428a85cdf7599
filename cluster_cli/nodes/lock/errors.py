"""Build the errors for a node lock that is held by another run, was lost, or cannot be stored."""

from collections.abc import Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit


def lock_taken_error(replies: Mapping[str, Mapping[str, Any]]) -> ClusterError:
    """Return the error for nodes that another run has locked.

    Args:
        replies: The reply of each locked node, by the node's name. A reply names the owner of the lock.
    """
    reply = next(iter(replies.values()))
    owner = reply["owner"]
    kill_command = f"kill -INT {owner.get('pid', 'PROCESS')}"
    return ClusterError(
        "another run is working on this cluster",
        where=f"{owner_text(owner)}, for {reply['age']} s, on {', '.join(replies)}",
        why="two runs would undo each other's work",
        hint=f"wait for that run, or stop it on {owner.get('host', 'that machine')} with: {kill_command}; "
        f"if that machine is down, the lock expires in {reply['ends_in']} s",
        code=Exit.LOCKED,
    )


def lock_lost_error(refusals: Mapping[str, Mapping[str, Any]]) -> ClusterError:
    """Return the error for a run that has lost its lock on the nodes.

    Args:
        refusals: The replies of the nodes that refused a renewal, by node. Each reply says that the lock is
            missing or that another run holds it. The mapping is empty if the lock expired without such a reply.
    """
    owners = {owner_text(reply["owner"]): name for name, reply in refusals.items() if "owner" in reply}
    owner = next(iter(owners), "")
    return ClusterError(
        "this run lost its lock on the nodes, and was stopped",
        where=f"{owner}, on {owners[owner]}" if owner else "",
        why="the lock was not renewed in time, so another run may have started. This happens if this machine is "
        "suspended, or cannot reach any node",
        hint="check `cluster status` for an active run, then run the same command again to continue",
        code=Exit.LOCKED,
    )


def lock_storage_error(errors: Mapping[str, str]) -> ClusterError:
    """Return the error for nodes that cannot write the lock file.

    Args:
        errors: The error message of each of these nodes, by the node's name.
    """
    return ClusterError(
        "a node cannot store the lock of this run",
        where=", ".join(errors),
        why=next(iter(errors.values())),
        hint="check whether /run on the node is full or read-only",
    )


def owner_text(owner: Mapping[str, Any]) -> str:
    """Describe the owner of a lock: user, machine, process and command."""
    return f"{owner.get('who')}@{owner.get('host')}, process {owner.get('pid')}, `cluster {owner.get('verb')}`"
