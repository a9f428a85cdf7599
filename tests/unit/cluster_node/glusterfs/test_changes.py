"""The commands that make the volumes of a GlusterFS pool match the settings.

Each share is one volume. A brick (called a "copy" in the test names) is one node's replica of a volume.
"""

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.glusterfs.changes import plan_changes
from cluster_node.glusterfs.settings import Settings, Share
from cluster_node.glusterfs.volumes import Volume

A, B, C, D = (f"10.0.0.{number}" for number in range(11, 15))
OPTIONS = {"network.ping-timeout": "5"}


def share(*nodes: str, arbiter: bool = False) -> Share:
    return Share("uploads", "/data/uploads", nodes, arbiter, OPTIONS)


def commands(configured: Share | None, volume: Volume | None, pool: tuple[str, ...] = (A, B, C, D)) -> list[str]:
    """Return the commands for a pool with this volume."""
    shares = [configured] if configured else []
    settings = Settings(A, configured.nodes if configured else [A], shares)
    return [" ".join(args) for _, args in plan_changes(settings, pool, {"uploads": volume} if volume else {})]


def volume(*nodes: str, started: bool = True, arbiter: bool = False) -> Volume:
    return Volume(started, share(*nodes, arbiter=arbiter).bricks, OPTIONS, arbiter)


def test_a_new_share_is_created_after_its_nodes_have_joined() -> None:
    bricks = " ".join(f"{address}:/data/uploads/brick" for address in (A, B, C))
    assert commands(share(A, B, C), None, (A, B)) == [
        f"peer probe {C}",
        f"volume create uploads replica 3 {bricks} force",
    ]
    assert "replica 3 arbiter 1" in commands(share(A, B, C, arbiter=True), None)[0]


def test_a_correct_share_needs_no_change() -> None:
    assert commands(share(A, B, C), volume(C, B, A)) == []


def test_options_are_set_before_the_start() -> None:
    created = Volume(False, share(A, B, C).bricks, {})
    assert commands(share(A, B, C), created) == [
        "volume set uploads network.ping-timeout 5",
        "volume start uploads force",
    ]


def test_one_copy_moves_at_a_time() -> None:
    assert commands(share(A, C, D), volume(A, B, C)) == [
        f"volume replace-brick uploads {B}:/data/uploads/brick {D}:/data/uploads/brick commit force"
    ]
    assert len(commands(share(B, C, D), volume(A, B, "10.0.0.15"))) == 1


def test_a_node_is_allowed_to_connect_before_it_gets_a_copy() -> None:
    """The volume's options, which list the allowed nodes, are set before the brick is moved.

    To move a brick, GlusterFS mounts the share on the new node. If the new node were not yet allowed to connect,
    the move would stop half-way.
    """
    planned = commands(share(A, B, D), Volume(True, share(A, B, C).bricks, {}))
    assert [text.split()[1] for text in planned] == ["set", "replace-brick"]


@pytest.mark.parametrize("wanted", [share(A, C, B, arbiter=True), share(A, B), share(A, B, C), share(A, B, D)])
def test_the_number_of_copies_and_the_role_of_the_arbiter_cannot_change(wanted: Share) -> None:
    with pytest.raises(RefusedError, match="create a second share"):
        commands(wanted, volume(A, B, C, arbiter=True))


def test_a_removed_share_is_stopped_and_keeps_its_files() -> None:
    assert commands(None, volume(A, B, C)) == ["volume stop uploads force"]
    assert commands(None, volume(A, B, C, started=False)) == []
    assert commands(None, Volume(True, (f"{A}:/srv/other",), {})) == []
