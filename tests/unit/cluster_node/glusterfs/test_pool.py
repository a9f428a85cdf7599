"""A new machine that replaces a node rejoins the GlusterFS storage pool under the node's former ID."""

from pathlib import Path

import pytest

from cluster_node.glusterfs import pool
from cluster_node.glusterfs.settings import Settings

A, B, C = "127.0.0.11", "127.0.0.12", "127.0.0.13"
POOL_LIST = """UUID\t\t\t\t\tHostname  \tState
aaaa\t127.0.0.11\tDisconnected
cccc\t127.0.0.13\tConnected
bbbb\tlocalhost \tConnected
"""


@pytest.fixture
def folder(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    monkeypatch.setattr(pool, "GLUSTERD_DIR", str(tmp_path))
    return tmp_path


def fake_peer(monkeypatch: pytest.MonkeyPatch, text: str) -> None:
    """Make node B the only reachable peer, and make it return `text` as its list of the pool."""
    monkeypatch.setattr(pool, "is_reachable", lambda address: address == B)
    monkeypatch.setattr(pool, "command_output", lambda *args, **_: text if f"--remote-host={B}" in args else "")


def test_a_replaced_machine_gets_its_former_id(monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
    fake_peer(monkeypatch, POOL_LIST)
    pool.rejoin(Settings(A, [A, C, B], []))
    assert (folder / "glusterd.info").read_text() == "UUID=aaaa\noperating-version=100000\n"
    assert (folder / "peers" / "bbbb").read_text() == f"uuid=bbbb\nstate=3\nhostname1={B}\n"
    assert sorted(path.name for path in (folder / "peers").iterdir()) == ["bbbb", "cccc"]


def test_a_new_node_waits_until_the_others_add_it(monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
    fake_peer(monkeypatch, POOL_LIST.replace(A, "127.0.0.14"))
    pool.rejoin(Settings(A, [A, B, C], []))
    assert list(folder.iterdir()) == []


def test_a_member_keeps_its_state(monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
    fake_peer(monkeypatch, POOL_LIST)
    (folder / "glusterd.info").write_text("UUID=dddd\n")
    pool.rejoin(Settings(A, [A, B, C], []))
    assert (folder / "glusterd.info").read_text() == "UUID=dddd\n"
