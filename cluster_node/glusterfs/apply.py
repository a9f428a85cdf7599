"""Apply the settings to the volumes of the pool. One node does this for the whole pool."""

import time
from contextlib import suppress

from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.glusterfs.changes import PROBE, REPLACE, Change, changes
from cluster_node.glusterfs.command import gluster
from cluster_node.glusterfs.copies import incomplete
from cluster_node.glusterfs.pool import connected, members
from cluster_node.glusterfs.settings import Settings
from cluster_node.glusterfs.volumes import volumes

ROUNDS = 20  # limit of rounds of changes; a new share needs three rounds
HEAL_SECONDS, JOIN_SECONDS = 120, 30
EXISTS, USED = "already exists", "already part of a volume"


def needed(settings: Settings) -> list[Change]:
    """Return the changes that are possible now."""
    return list(changes(settings, {settings.address, *members()}, volumes()))


def list_changes(settings: Settings) -> None:
    """Print what would be changed."""
    for text, _ in needed(settings):
        print(text)


def apply(settings: Settings) -> None:
    """Make all changes, and print them."""
    for _ in range(ROUNDS):
        found = needed(settings)
        if not found:
            return
        for change in found:
            if refusal := make(change):
                break
    raise RefusedError(f"cannot {found[0][0]}: {refusal or 'the change has no effect'}")


def make(change: Change) -> str:
    """Make a change. Return "" on success, or the error message if the change must be retried."""
    text, words = change
    if words[1] == REPLACE:
        wait_until_complete(words[2], words[3])
    try:
        gluster(*words)
    except RefusedError as error:
        if EXISTS in str(error):  # a node that has just rejoined the pool sees its volumes only a moment later
            time.sleep(1)
            return str(error)
        raise RefusedError(f"cannot {text}: {error}{hint(str(error))}") from error
    print(text)
    if words[1] == PROBE:
        wait_until_joined(words[2])
    return ""


def wait_until_joined(address: str) -> None:
    """Wait until a new member of the pool is connected to the same members as this node, and has its volumes.

    A command that runs earlier can hang, and block the volume until GlusterFS restarts.
    """

    def has_joined() -> bool:
        return connected() <= connected(address) and volumes().keys() <= volumes(address).keys()

    with suppress(RefusedError):  # after a timeout, the next command reports the cause
        wait_for(has_joined, JOIN_SECONDS, "", 0.1)


def hint(error: str) -> str:
    """Return advice for a GlusterFS error, or "" if there is none."""
    if USED not in error:
        return ""
    return (
        ". The directory has the files of a former share. Next: rename it on all nodes, run this again, and copy "
        "the files without `.glusterfs` to the mounted share"
    )


def wait_until_complete(volume: str, old: str) -> None:
    """Wait until the brick `old` can be replaced without losing files."""
    end = time.monotonic() + HEAL_SECONDS
    while why := incomplete(volume, old):
        if time.monotonic() > end:
            raise RefusedError(f"no copy of share {volume} can move now: {why}. Next: try again later")
        time.sleep(1)
