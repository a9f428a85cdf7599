"""Compute the gluster commands that make the volumes of the pool match the settings."""

from collections.abc import Collection, Iterator, Mapping

from cluster_node.base.errors import RefusedError
from cluster_node.glusterfs.settings import Settings, Share
from cluster_node.glusterfs.volumes import Volume

Change = tuple[str, tuple[str, ...]]  # a description, and the words of the command
PROBE, REPLACE = "probe", "replace-brick"


def changes(settings: Settings, pool: Collection[str], volumes: Mapping[str, Volume]) -> Iterator[Change]:
    """Yield the changes that are possible now. Making them can enable more. `pool` has the members' addresses."""
    for address in settings.peers:
        if address not in pool:
            yield f"add {address} to the pool", ("peer", PROBE, address)
    for share in settings.shares:
        if volume := volumes.get(share.name):
            yield from volume_changes(share, volume)
        else:
            arbiter = ("arbiter", "1") if share.arbiter else ()
            command = ("volume", "create", share.name, "replica", str(len(share.nodes)), *arbiter)
            yield f"create share {share.name}", (*command, *share.bricks, "force")
    yield from removed(settings, volumes)


def volume_changes(share: Share, volume: Volume) -> Iterator[Change]:
    """Yield the changes to a volume. Options come first, because they allow a brick's new node to connect."""
    options = {name: value for name, value in share.options.items() if volume.options.get(name) != value}
    if options:
        pairs = [word for pair in options.items() for word in pair]
        yield f"set {', '.join(options)} of share {share.name}", ("volume", "set", share.name, *pairs)
    if move := moved(share, volume):
        text = f"move a copy of share {share.name} from {move[0]} to {move[1]}"
        yield text, ("volume", REPLACE, share.name, *move, "commit", "force")
    if not volume.started:
        yield f"start share {share.name}", ("volume", "start", share.name, "force")


def moved(share: Share, volume: Volume) -> tuple[str, str] | None:
    """Return the old and the new brick of the next move, or None. Only one brick may move at a time.

    Raise RefusedError if the number of data bricks would change, or if one would swap roles with the arbiter.
    """
    old = [brick for brick in volume.bricks if brick not in share.bricks]
    new = [brick for brick in share.bricks if brick not in volume.bricks]
    arbiter_changes = share.bricks[-1] in volume.bricks[:-1] or volume.bricks[-1] in share.bricks[:-1]
    if len(old) != len(new) or share.arbiter != volume.has_arbiter or (share.arbiter and arbiter_changes):
        raise RefusedError(
            f"share {share.name} has the copies {', '.join(volume.bricks)}. Their number and the arbiter "
            "cannot change. Next: use the former nodes, or create a second share"
        )
    return (old[0], new[0]) if old else None


def removed(settings: Settings, volumes: Mapping[str, Volume]) -> Iterator[Change]:
    """Yield a change that stops each share that is no longer in the settings. Its files are kept."""
    known = {share.name for share in settings.shares}
    for name, volume in volumes.items():
        ours = all(brick.endswith(f"/{name}/brick") for brick in volume.bricks)
        if volume.started and ours and name not in known:
            yield f"stop share {name}, and keep its files", ("volume", "stop", name, "force")
