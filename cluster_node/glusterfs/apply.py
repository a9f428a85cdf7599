"""Apply the settings to the volumes of GlusterFS's storage pool. Any member does this for the whole pool."""

import time
from contextlib import suppress

from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.glusterfs.changes import PROBE, REPLACE, Change, plan_changes
from cluster_node.glusterfs.command import gluster
from cluster_node.glusterfs.copies import is_healing, offline_obstacle
from cluster_node.glusterfs.pool import connected_members, is_reachable, list_members
from cluster_node.glusterfs.settings import Settings
from cluster_node.glusterfs.volumes import list_volumes

MAX_ROUNDS = 20  # one change can enable another, so changes are made in rounds; a new volume needs three rounds
HEAL_PATIENCE, JOIN_TIMEOUT = 120, 30  # the first is how long healing may make no progress
EXISTS_ERROR, BRICK_IN_USE_ERROR = "already exists", "already part of a volume"


def pending_changes(settings: Settings) -> list[Change]:
    """Return the changes that are possible now. A node that has yet to join the pool leaves them to a member."""
    members, volumes = {settings.address, *list_members()}, list_volumes()
    outside = [address for address in settings.other_peers if address not in members]
    if not volumes and any(is_reachable(address) and list_volumes(address) for address in outside):
        return []
    return list(plan_changes(settings, members, volumes))


def list_changes(settings: Settings) -> None:
    """Print what would be changed."""
    for description, _ in pending_changes(settings):
        print(description)


def apply(settings: Settings) -> None:
    """Make all changes, and print them."""
    for _ in range(MAX_ROUNDS):
        pending = pending_changes(settings)
        if not pending:
            return
        for change in pending:
            if refusal := apply_change(change):
                break
    raise RefusedError(f"cannot {pending[0][0]}: {refusal or 'the change has no effect'}")


def apply_change(change: Change) -> str:
    """Make a change. Return "" on success, or the error message if the change must be retried."""
    description, args = change
    if args[1] == REPLACE:
        wait_until_healed(args[2], args[3])
    try:
        gluster(*args)
    except RefusedError as error:
        # A node that has just rejoined the pool sees its volumes only a moment later.
        if EXISTS_ERROR in str(error):
            time.sleep(1)
            return str(error)
        raise RefusedError(f"cannot {description}: {error}{hint_for_error(str(error))}") from error
    print(description)
    if args[1] == PROBE:
        wait_until_joined(args[2])
    return ""


def wait_until_joined(address: str) -> None:
    """Wait until a new member of the pool knows all of this node's volumes and connected peers.

    If the next command runs any earlier, it can hang and block the volume until GlusterFS restarts.
    """

    def has_joined() -> bool:
        return (
            connected_members() <= connected_members(address)
            and list_volumes().keys() <= list_volumes(address).keys()
        )

    with suppress(RefusedError):  # after a timeout, the next command reports the cause
        wait_for(has_joined, JOIN_TIMEOUT, "", 0.1)


def hint_for_error(error: str) -> str:
    """Return advice for a GlusterFS error, or "" if there is none."""
    if BRICK_IN_USE_ERROR not in error:
        return ""
    return (
        ". The directory has the files of a former share. Next: rename the directory on all nodes, run this "
        "command again, and copy all files except `.glusterfs` to the mounted share"
    )


def wait_until_healed(volume: str, old_brick: str) -> None:
    """Wait until `old_brick` can be replaced without losing files, for as long as healing makes progress.

    Any change in the number of files is progress. The number also rises, because healing a directory finds its
    files. It stays the same while a large file is copied.
    """
    deadline, previous = 0.0, ""
    while reason := offline_obstacle(volume, old_brick):
        if reason != previous or is_healing(volume):
            deadline, previous = time.monotonic() + HEAL_PATIENCE, reason
        if time.monotonic() > deadline:
            raise RefusedError(
                f"cannot move a brick of share {volume}: {reason}, and nothing changed for {HEAL_PATIENCE} s. "
                "Next: see `cluster status`, and try again later"
            )
        time.sleep(1)
