"""The records of open-iscsi, and the files of the target's LUNs."""

import json
from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.san import sessions, target


def test_a_record_gets_new_values_once() -> None:
    record = "# BEGIN RECORD 2.1.8\nnode.startup = automatic\nnode.tpgt = -1\n# END RECORD\n"
    values = {"node.startup": "manual", "node.session.auth.password": "a b", "node.session.auth.password_in": ""}
    changed = sessions.with_values(record, values)
    assert changed.splitlines()[1:] == [
        "node.tpgt = -1",
        "node.startup = manual",
        "node.session.auth.password = a b",
        "# END RECORD",
    ]
    assert sessions.with_values(changed, values) == changed


def test_the_file_of_a_lun_is_created_once_and_never_resized(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(target, "RESERVATIONS", str(tmp_path / "pr"))
    file = tmp_path / "luns/web.img"

    def prepare(mebibytes: int, *, apply: bool = True) -> object:
        luns = json.dumps([{"name": "web", "bytes": mebibytes << 20}])
        return target.prepare(str(file.parent), luns, apply=apply)["actions"]

    assert (prepare(2, apply=False), file.exists()) == (["create the LUN web of 2 MiB"], False)
    assert prepare(2) == ["create the LUN web of 2 MiB"]
    file.write_bytes(data := b"x" * (2 << 20))
    assert prepare(2) == []
    with pytest.raises(RefusedError, match="has 2 MiB, and its size cannot change"):
        prepare(1)
    assert file.read_bytes() == data
