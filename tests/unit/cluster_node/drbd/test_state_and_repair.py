"""The state of DRBD is read from its tools, and a copy is saved in pieces."""

import os
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.drbd import repair, state

EVENTS = """exists resource name:data role:Secondary suspended:no write-ordering:flush
exists connection name:data peer-node-id:0 conn-name:peer connection:Connected role:Primary congested:no
exists device name:data volume:0 minor:0 disk:Inconsistent size:262100 read:428 written:266701 blocked:no
exists peer-device name:data conn-name:peer volume:0 replication:SyncTarget peer-disk:UpToDate out-of-sync:8
exists resource name:bare role:Secondary suspended:fencing
exists -
"""
SCORES = "".join(
    f'<node_state uname="{node}"><nvpair name="master-drbd-data" value="{score}"/></node_state>'
    for node, score in (("n1", 10000), ("n2", 1000), ("n3", "-INFINITY"))
)
PIN = '<rsc_location id="drbd-fence-by-handler-data-drbd-data-clone"><expression value="n2"/></rsc_location>'


def test_the_roles_of_the_two_nodes_are_told_apart() -> None:
    found = state.parse_events(EVENTS)
    keys = ("role", "peer_role", "disk", "replication", "out_of_sync", "suspended")
    assert [found["data"][key] for key in keys] == [
        "Secondary",
        "Primary",
        "Inconsistent",
        "SyncTarget",
        8192,
        False,
    ]
    assert [found["bare"][key] for key in keys] == ["Secondary", "Unknown", "Diskless", "Off", 0, True]


@pytest.mark.parametrize(("constraint", "nodes"), [("", ["n1", "n2"]), (PIN, ["n2"])])
def test_a_node_needs_a_score_and_must_not_be_fenced_off(constraint: str, nodes: list[str]) -> None:
    cib = ET.fromstring(f"<cib>{constraint}<status>{SCORES}</status></cib>")  # noqa: S314
    assert state.promotable_nodes(cib, "data") == nodes


@pytest.mark.parametrize(
    ("change", "scores", "node", "text"),
    [
        ({}, SCORES, "n3", "DRBD resource data: Connected, Inconsistent, 1 MB left to copy"),
        (
            {"connection": "Connecting"},
            SCORES,
            "n3",
            "DRBD resource data: Connecting, Inconsistent, 1 MB left to copy",
        ),
        ({"disk": "UpToDate"}, SCORES, "n2", ""),
        ({"connection": "StandAlone"}, SCORES, "n3", ""),
        ({"disk": "Diskless"}, SCORES, "n3", ""),
        ({"connection": "Connecting"}, "", "n3", ""),
    ],
)
def test_a_restart_waits_only_for_a_copy_that_can_catch_up(
    change: dict, scores: str, node: str, text: str
) -> None:
    cib = ET.fromstring(f"<cib><status>{scores}</status></cib>")  # noqa: S314
    assert state.backlog({"data": state.parse_events(EVENTS)["data"] | change}, cib, node) == text


def test_an_error_does_not_show_the_secret(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "drbdadm").write_text("#!/bin/sh\necho 'connect --shared-secret=a1b2' >&2; exit 1")
    (tmp_path / "drbdadm").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(RefusedError, match=r"secret=\*\*\*$"):
        state.drbdadm("up", "data")


def test_an_image_is_continued_and_stores_no_zeros(tmp_path: Path) -> None:
    disk, image, chunk = tmp_path / "disk", tmp_path / "image", repair.CHUNK_BYTES
    data = os.urandom(chunk) + bytes(3 * chunk) + os.urandom(chunk) + bytes(chunk + 512)
    disk.write_bytes(data + b"metadata")
    rounds = 1
    while repair.copy_for(0, str(disk), str(image), len(data)):
        rounds += 1
    assert (rounds, image.read_bytes() == data, image.stat().st_mode & 0o777) == (7, True, 0o600)
    assert image.stat().st_blocks * 512 < 3 * chunk
