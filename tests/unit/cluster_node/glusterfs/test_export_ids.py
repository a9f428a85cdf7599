"""A share keeps its NFS export ID for life, and all its nodes use the same ID."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.glusterfs import export_ids, exports
from cluster_node.glusterfs.changes import store_export_ids
from cluster_node.glusterfs.settings import Settings, Share
from cluster_node.glusterfs.volumes import Volume

A, B, C, D, E, F = (f"10.0.0.{number}" for number in range(11, 17))
ABC = (A, B, C)
EXPORT = 'EXPORT {{\n Export_Id = {};\n Path = /x;\n FSAL {{\n  Name = GLUSTER;\n  Volume = "{}";\n }}\n}}\n'
Shares = Mapping[str, tuple[str, ...]]  # the nodes of each share


class Pool:
    """A GlusterFS pool whose nodes export the shares by their position, and which has no stored IDs."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
        self.patch, self.folder = monkeypatch, folder
        self.volumes: dict[str, Volume] = {}
        monkeypatch.setattr(export_ids, "list_volumes", lambda: dict(self.volumes))
        monkeypatch.setattr(export_ids, "gluster", self.gluster)

    def start(self, **shares: tuple[str, ...]) -> None:
        self.volumes = {share.name: Volume(True, share.bricks, {}) for share in settings(A, shares).shares}
        for node in {node for nodes in shares.values() for node in nodes}:
            served = (name for name in shares if node in shares[name])
            (self.folder / node).write_text("".join(EXPORT.format(*row) for row in enumerate(served, 1)))

    def gluster(self, _volume: str, _set: str, name: str, option: str, value: str) -> None:
        self.volumes[name] = replace(self.volumes[name], options={**self.volumes[name].options, option: value})

    def up(self, shares: Shares, down: Collection[str] = (), in_use: str = "") -> dict[str, dict[str, int]]:
        """Do what the roles do, and return the exports of each node."""
        nodes = sorted({node for nodes in shares.values() for node in nodes} - set(down))
        for node in nodes:
            self.patch.setattr(exports, "SERVER_CONFIG", self.folder / node)
            self.patch.setattr(export_ids, "has_clients", lambda node=node: node == in_use)
            export_ids.report_former_ids(settings(node, shares))
        for share in settings(A, shares).shares:
            self.volumes.setdefault(share.name, Volume(False, share.bricks, {}, is_new=True))
        for _, args in list(store_export_ids(settings(A, shares), self.volumes)):
            self.gluster(*args)
        assert not list(store_export_ids(settings(A, shares), self.volumes))
        options = {name: volume.options for name, volume in self.volumes.items()}
        return {
            node: exports.choose_exports([name for name in shares if node in shares[name]], options, {})
            for node in nodes
        }


def settings(node: str, shares: Shares) -> Settings:
    return Settings(node, [], [Share(name, f"/data/{name}", nodes, False, {}) for name, nodes in shares.items()])


@pytest.fixture
def pool(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Pool:
    return Pool(monkeypatch, tmp_path)


def test_running_shares_keep_their_ids_when_shares_are_added_removed_and_reordered(pool: Pool) -> None:
    pool.start(old=ABC, uploads=ABC, thumbs=ABC)
    ids = pool.up({"archive": ABC, "thumbs": ABC, "uploads": ABC})
    assert ids == dict.fromkeys(ABC, {"archive": ids[A]["archive"], "thumbs": 3, "uploads": 2})
    assert ids[A]["archive"] in exports.NEW_IDS
    assert pool.up({"uploads": ABC, "old": ABC})[A] == {"uploads": 2, "old": 1}


def test_new_and_reinstalled_nodes_use_the_ids_of_the_others(pool: Pool) -> None:
    pool.start(old=ABC, uploads=ABC)
    (pool.folder / A).unlink()
    assert pool.up({"uploads": (A, B, D)}) == dict.fromkeys((A, B, D), {"uploads": 2})


def test_a_reinstalled_node_does_not_guess_an_id(pool: Pool) -> None:
    pool.start(old=ABC, uploads=ABC)
    (pool.folder / A).unlink()
    with pytest.raises(SystemExit, match="ID of share uploads is unknown"):
        pool.up({"uploads": ABC}, down=(B, C))
    assert pool.up({"uploads": ABC}, down=(C,))[A] == {"uploads": 2}


def test_a_share_that_was_never_exported_gets_a_new_id(pool: Pool) -> None:
    pool.start(first=ABC, uploads=ABC)
    for node in ABC:
        (pool.folder / node).write_text(EXPORT.format(1, "uploads"))
    ids = pool.up({"first": ABC, "uploads": ABC})[A]
    assert (ids["first"] in exports.NEW_IDS, ids["uploads"]) == (True, 1)


def test_the_id_of_a_removed_share_goes_to_no_other_share(pool: Pool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(exports.zlib, "crc32", lambda _: 7)  # all names prefer the same ID
    first = pool.up({"one": ABC, "two": ABC})[A]
    later = pool.up({"three": (D, E, F)})[D]
    assert len({*first.values(), *later.values()}) == 3


@pytest.mark.parametrize(("in_use", "expected"), [("", 2), (A, 1)])
def test_if_nodes_disagree_the_node_with_clients_wins(pool: Pool, in_use: str, expected: int) -> None:
    shares = {"thumbs": (C, D, E), "uploads": ABC}
    pool.start(**shares)
    ids = pool.up(shares, in_use=in_use)
    assert {ids[node]["uploads"] for node in ABC} == {expected}
    assert len({ids[node]["thumbs"] for node in (C, D, E)} - {expected}) == 1


def test_shares_on_separate_nodes_keep_equal_ids_and_stay_apart(pool: Pool) -> None:
    shares = {"east": ABC, "west": (D, E, F)}
    pool.start(**shares)
    ids = pool.up(shares)
    assert (ids[A], ids[D]) == ({"east": 1}, {"west": 1})
    with pytest.raises(RefusedError, match="west and east both have the NFS export ID 1"):
        pool.up({**shares, "west": (C, E, F)})


def test_before_the_ids_are_stored_a_node_keeps_its_own(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "config").write_text(EXPORT.format(1, "old") + EXPORT.format(2, "uploads"))
    monkeypatch.setattr(exports, "SERVER_CONFIG", tmp_path / "config")
    monkeypatch.setattr(exports, "VOLUMES_DIR", tmp_path)
    monkeypatch.setattr(exports.sys, "argv", ["-", "uploads"])
    exports.main()
    assert capsys.readouterr().out == '{"ids": {"uploads": 2}, "notes": []}\n'
    (tmp_path / "uploads").mkdir()
    (tmp_path / "uploads/info").write_text("type=2\nuser.cluster-nfs-id=3\n")
    exports.main()
    assert "share uploads changes from 2 to 3" in capsys.readouterr().out
