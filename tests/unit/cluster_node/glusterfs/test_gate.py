"""A flag file controls whether a GlusterFS brick is open (accepts writes) or closed (read-only).

A "lease" is a time limit after which the flag file expires.
"""

import pytest

from cluster_node.glusterfs import gate
from cluster_node.glusterfs.settings import Settings, Share

VOLUME_FILE = "volume uploads-read-only\n    type features/read-only\n    option read-only {}\nend-volume\n"
OPTIONS = {"features.read-only": "on"}
SETTINGS = Settings("10.0.0.1", ["10.0.0.1"], [Share("uploads", "/data", ["10.0.0.1"], False, OPTIONS)])


@pytest.fixture
def brick(tmp_path, monkeypatch):
    for name, value in {"RUN_DIR": tmp_path, "GLUSTERD_DIR": tmp_path, "LOCK_FILE": tmp_path / "lock"}.items():
        monkeypatch.setattr(gate, name, value)
    folder = tmp_path / "vols/uploads"
    folder.mkdir(parents=True)
    (folder / "info").write_text("type=2\nfeatures.read-only=on\n")
    (path := folder / "uploads.10.0.0.1.data-brick.vol").write_text(VOLUME_FILE.format("on"))
    return path


def test_a_brick_stays_open_if_glusterfs_writes_its_volume_file_again(brick):
    assert [gate.set_writable("uploads", True), gate.set_writable("uploads", True)] == [True, False]
    brick.write_text(VOLUME_FILE.format("on"))
    gate.apply_flags(SETTINGS)
    assert brick.read_text() == VOLUME_FILE.format("off")


def test_a_brick_starts_read_only(brick):
    gate.set_writable("uploads", True)
    gate.make_all_read_only(SETTINGS)
    gate.apply_flags(SETTINGS)
    assert brick.read_text() == VOLUME_FILE.format("on")


@pytest.mark.usefixtures("brick")
def test_a_flag_expires_with_its_lease():
    expired = []
    for until in (None, gate.seconds_since_boot() + 60, gate.seconds_since_boot() - 1):
        gate.set_writable("uploads", True, until)
        expired.append(gate.has_expired("uploads"))
    assert expired == [False, False, True]


def test_a_share_with_one_site_is_never_closed(brick):
    brick.with_name("info").write_text("features.read-only=off\n")
    brick.write_text(VOLUME_FILE.format("off"))
    gate.make_all_read_only(SETTINGS)
    assert brick.read_text() == VOLUME_FILE.format("off")
