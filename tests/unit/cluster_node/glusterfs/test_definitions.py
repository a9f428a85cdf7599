"""A node changes its definitions of the volumes only in a way that the other members will accept."""

from contextlib import nullcontext
from pathlib import Path

import pytest

from cluster_node.glusterfs import definitions, pool
from cluster_node.glusterfs.settings import Settings

PLAIN = "type=2\nversion=4\nop-version=70200\nserver.ssl=on\n"
WITH_OPTION, OUTDATED = f"{PLAIN}nfs.disable=on\n", PLAIN.replace("version=4", "version=0")
ACCEPTED, REJECTED = pool.PEER_IN_CLUSTER, pool.PEER_REJECTED


@pytest.mark.parametrize(
    ("own", "others", "states", "expected"),
    [
        (WITH_OPTION, WITH_OPTION, {"b": ACCEPTED, "c": ACCEPTED}, PLAIN),
        (WITH_OPTION, WITH_OPTION, {"b": ACCEPTED}, WITH_OPTION),
        (WITH_OPTION, PLAIN, {"b": REJECTED}, PLAIN),
        (PLAIN, WITH_OPTION, {"b": REJECTED, "c": REJECTED}, PLAIN),
        (PLAIN, PLAIN, {"b": REJECTED, "c": REJECTED}, OUTDATED),
        (PLAIN, PLAIN, {"b": ACCEPTED, "c": REJECTED}, PLAIN),
        (PLAIN, PLAIN, {"b": REJECTED}, PLAIN),
    ],
    ids=["option", "one is down", "rejected", "their option", "outvoted", "majority", "one against one"],
)
def test_the_definition_afterwards(monkeypatch, tmp_path: Path, own, others, states, expected) -> None:
    info = tmp_path / "vols/uploads/info"
    info.parent.mkdir(parents=True)
    info.write_text(own)
    monkeypatch.setattr(pool, "GLUSTERD_DIR", str(tmp_path))
    monkeypatch.setattr(pool, "is_reachable", lambda address: address in ("a", *states))
    monkeypatch.setattr(pool, "list_members", lambda: dict.fromkeys(["a", "b", "c", "retired"]))
    monkeypatch.setattr(
        pool, "other_members", lambda state=None: [x for x in states if state in (None, states[x])]
    )
    monkeypatch.setattr(definitions, "has_unused_option", lambda host="": "nfs" in (others if host else own))
    monkeypatch.setattr(definitions, "daemon_stopped", nullcontext)
    definitions.reconcile(Settings("a", ["a", "b", "c"], []))
    assert info.read_text() == expected
