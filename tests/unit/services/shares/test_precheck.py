"""Shares are not mounted over existing files."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.render.load import parse
from cluster_cli.services.shares.precheck import PRECHECK

TOPOLOGY = parse("""
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {fs1: {address: 10.0.0.11}, fs2: {address: 10.0.0.12}, fs3: {address: 10.0.0.13}}
shares: {uploads: {nodes: [fs1, fs2, fs3], mount: {path: /srv/uploads, nodes: [fs1]}}}
""")


def reply(release: str, *, is_server: bool = False) -> dict[str, object]:
    return {"problems": [], "leftovers": [], "writers": {}, "release": release, "is_server": is_server}


def test_files_at_a_mount_point_stop_the_run(tmp_path: Path) -> None:
    """A mount point that already has files is refused. The node's check program runs on the local machine here."""
    (tmp_path / "photo.jpg").touch()
    text, arguments = PRECHECK.request(TOPOLOGY, "fs1")
    command = [sys.executable, "-", arguments[0].replace("/srv/uploads", str(tmp_path))]
    process = subprocess.run(command, input=text, capture_output=True, text=True, check=True)
    with pytest.raises(ClusterError, match="a share cannot be mounted on fs1") as raised:
        PRECHECK.check(TOPOLOGY, {"fs1": json.loads(process.stdout)}, {})
    assert f"fs1: {tmp_path} has files that the share would hide: photo.jpg" in str(raised.value.why)
    assert "nothing was changed" in str(raised.value.hint)


def test_other_nodes_have_nothing_to_check() -> None:
    assert PRECHECK.request(TOPOLOGY, "fs2")[1] == ["{}"]
    PRECHECK.check(TOPOLOGY, {"fs2": reply("bookworm")}, {})


def test_a_copy_of_a_removed_site_is_refused() -> None:
    name = next(iter(TOPOLOGY.shares))
    with pytest.raises(ClusterError, match=f"share {name} is only a copy of gone"):
        PRECHECK.check(TOPOLOGY, {"fs2": {"problems": [], "writers": {name: "gone"}}}, {})


OLD, NEW = reply("bookworm"), reply("trixie")
OLD_SERVER, NEW_SERVER = reply("bookworm", is_server=True), reply("trixie", is_server=True)


@pytest.mark.parametrize(
    "replies", [(OLD, OLD, NEW), (OLD_SERVER, OLD_SERVER, NEW), (NEW_SERVER, NEW_SERVER, OLD)]
)
def test_a_new_node_may_not_mix_the_releases(replies) -> None:
    with pytest.raises(ClusterError, match="another release of GlusterFS"):
        PRECHECK.check(TOPOLOGY, dict(zip(TOPOLOGY.nodes, replies, strict=True)), {})


@pytest.mark.parametrize(
    "replies",
    [(NEW, NEW, reply("noble")), (OLD_SERVER, OLD_SERVER, NEW_SERVER), (OLD_SERVER, NEW_SERVER, OLD)],
    ids=["one release", "during an upgrade", "a replacement during an upgrade"],
)
def test_other_pools_are_accepted(replies) -> None:
    PRECHECK.check(TOPOLOGY, dict(zip(TOPOLOGY.nodes, replies, strict=True)), {})
