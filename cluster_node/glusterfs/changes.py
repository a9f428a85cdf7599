"""Compute the gluster commands that make the volumes of the pool match the settings."""

from collections.abc import Collection, Iterator, Mapping

from cluster_node.base.errors import RefusedError
from cluster_node.glusterfs.export_ids import export_ids, rival
from cluster_node.glusterfs.exports import ID_OPTION, describe_conflict
from cluster_node.glusterfs.settings import Settings, Share
from cluster_node.glusterfs.volumes import Volume

Change = tuple[str, tuple[str, ...]]  # a description, and the arguments of the gluster command
PROBE, REPLACE = "probe", "replace-brick"


def plan_changes(settings: Settings, pool: Collection[str], volumes: Mapping[str, Volume]) -> Iterator[Change]:
    """Yield the changes that are possible now. They can enable further changes.

    `pool` holds the addresses of the pool's current members.
    """
    for address in settings.peers:
        if address not in pool:
            yield f"add {address} to the pool", ("peer", PROBE, address)
    yield from store_export_ids(settings, volumes)
    for share in settings.shares:
        if volume := volumes.get(share.name):
            yield from volume_changes(share, volume)
        else:
            arbiter = ("arbiter", "1") if share.arbiter else ()
            command = ("volume", "create", share.name, "replica", str(len(share.nodes)), *arbiter)
            yield f"create share {share.name}", (*command, *share.bricks, "force")
    yield from stop_removed_shares(settings, volumes)


def store_export_ids(settings: Settings, volumes: Mapping[str, Volume]) -> Iterator[Change]:
    """Yield the changes that store the missing NFS export IDs.

    Raise RefusedError if a brick would move to a node on which another share has the same ID.
    """
    ids = export_ids(settings, volumes)
    for name, number in ids.items():
        if ID_OPTION not in volumes[name].options:
            yield f"give share {name} the NFS export ID {number}", ("volume", "set", name, ID_OPTION, str(number))
    for share in (share for share in settings.shares if share.name in ids):
        new_nodes = set(share.data_nodes) - set(volumes[share.name].data_nodes)
        if other := rival(ids[share.name], new_nodes, ids, volumes):
            raise RefusedError(describe_conflict(share.name, other, ids[share.name]))


def volume_changes(share: Share, volume: Volume) -> Iterator[Change]:
    """Yield the changes to a volume.

    Options are set before a brick is moved, because the brick's new node cannot connect without the new options.
    """
    options = {name: value for name, value in share.options.items() if volume.options.get(name) != value}
    if options:
        pairs = [word for pair in options.items() for word in pair]
        yield f"set {', '.join(options)} of share {share.name}", ("volume", "set", share.name, *pairs)
    if move := next_brick_move(share, volume):
        description = f"move a brick of share {share.name} from {move[0]} to {move[1]}"
        yield description, ("volume", REPLACE, share.name, *move, "commit", "force")
    if not volume.started:
        yield f"start share {share.name}", ("volume", "start", share.name, "force")


def next_brick_move(share: Share, volume: Volume) -> tuple[str, str] | None:
    """Return the old and the new brick of the next move, or None. Bricks must move one at a time.

    Raise RefusedError if the number of data bricks would change, or if a data brick would swap roles with the
    arbiter.
    """
    old = [brick for brick in volume.bricks if brick not in share.bricks]
    new = [brick for brick in share.bricks if brick not in volume.bricks]
    arbiter_changes = share.bricks[-1] in volume.bricks[:-1] or volume.bricks[-1] in share.bricks[:-1]
    if len(old) != len(new) or share.arbiter != volume.has_arbiter or (share.arbiter and arbiter_changes):
        raise RefusedError(
            f"share {share.name} has the bricks {', '.join(volume.bricks)}. Neither the number of bricks nor the "
            "arbiter can change. Next: use the previous nodes, or create a second share"
        )
    return (old[0], new[0]) if old else None


def stop_removed_shares(settings: Settings, volumes: Mapping[str, Volume]) -> Iterator[Change]:
    """Yield the changes that stop the shares which are missing from the settings. Their files are kept."""
    configured = {share.name for share in settings.shares}
    for name, volume in volumes.items():
        is_managed = all(brick.endswith(f"/{name}/brick") for brick in volume.bricks)
        if volume.started and is_managed and name not in configured:
            yield f"stop share {name}, and keep its files", ("volume", "stop", name, "force")
