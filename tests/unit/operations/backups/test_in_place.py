"""Tests for the restore note, in which nodes record an unfinished or unconfirmed restore."""

import re
import time
from dataclasses import replace

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.restore.stages import release_series
from cluster_cli.operations.backups import in_place
from cluster_cli.operations.backups.restoring import RestoreRequest
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.restore_note import Note

NOTE = Note("main", notes.RESTORING, "db1", "bak1", "1-1-42", at="1-1-42", began="2026-11-27T14:03:27+00:00")


def test_a_note_is_read_among_other_lines() -> None:
    output = f"wsrep_local_state\t4\nrestore {NOTE.to_json()}\nfenced\n"
    assert notes.parse_output(output) == NOTE
    assert notes.parse_output("fenced\n") is None
    assert notes.parse_output("restore {half") is None
    assert notes.from_document({**NOTE.__dict__, "newer": 1}) == NOTE


@pytest.mark.parametrize(
    ("phase", "expected"),
    [
        (
            notes.RESTORING,
            "interrupted restore .* to continue: cluster restore main --to cluster; to go back: .* --undo",
        ),
        (notes.UNDOING, "main has an interrupted undo of a restore"),
        (notes.RESTORED, "main was restored to 1-1-42; the old data is kept; .*--delete-previous; .* --undo"),
        (notes.UNDONE, "the restored data is kept; to delete it: cluster restore main --delete-previous"),
    ],
)
def test_the_next_step_depends_on_the_phase(phase: str, expected: str) -> None:

    assert re.search(expected, notes.describe(replace(NOTE, phase=phase)))


def test_only_the_unfinished_restore_can_continue() -> None:
    assert in_place.resumed_request(NOTE, RestoreRequest("main"))["gtid"] == "1-1-42"
    assert in_place.resumed_request(NOTE, RestoreRequest("main", at="1-1-42"))["gtid"] == "1-1-42"
    with pytest.raises(ClusterError, match="another restore of main is in progress"):
        in_place.resumed_request(NOTE, RestoreRequest("main", at="1-1-43"))
    with pytest.raises(ClusterError, match="main cannot be restored now"):
        in_place.resumed_request(replace(NOTE, phase=notes.RESTORED), RestoreRequest("main"))


@pytest.mark.parametrize("zone", ["Europe/Berlin", "UTC", "America/New_York"])
def test_a_restore_continues_to_the_same_moment_in_any_time_zone(
    zone: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A restore that was begun in Berlin keeps its target time when it is resumed in another time zone.

    The note's field `at` holds the local time that the operator typed, and the field `to` holds that time in UTC.
    """
    note = replace(NOTE, at="2026-11-27T14:03:27", to="2026-11-27 13:03:27 UTC")
    with monkeypatch.context() as patch:
        patch.setenv("TZ", zone)
        time.tzset()
        try:
            same_moment = RestoreRequest("main", at="2026-11-27T15:03:27+02:00")
            for request in (RestoreRequest("main"), same_moment):
                assert in_place.resumed_request(note, request)["at"] == "2026-11-27 13:03:27"
            if zone != "Europe/Berlin":
                with pytest.raises(ClusterError, match="another restore of main is in progress"):
                    in_place.resumed_request(note, RestoreRequest("main", at=note.at))
        finally:
            patch.undo()
            time.tzset()


@pytest.mark.parametrize("phase", [notes.FILLING, notes.RESTORED])
def test_an_undo_needs_the_previous_data_of_every_node(phase: str) -> None:
    """An undo is refused if any node lacks its data from before the restore.

    That happens if the node was replaced after the restore, or if deleting the previous data was interrupted.
    """
    note, kept, missing = replace(NOTE, phase=phase), {"before": True}, {"before": False}
    in_place.refuse_missing_data(note, {"db1": kept, "db2": kept})
    with pytest.raises(ClusterError, match="cannot return to its previous data") as caught:
        in_place.refuse_missing_data(note, {"db1": kept, "db2": missing})
    assert "db2" in caught.value.why


@pytest.mark.parametrize("phase", [notes.RESTORING, notes.UNDOING, notes.REOPENING])
def test_an_interrupted_exchange_can_be_undone(phase: str) -> None:
    in_place.refuse_missing_data(replace(NOTE, phase=phase), {"db1": {"before": True}, "db2": {"before": False}})


def test_releases_are_compared_as_numbers() -> None:
    assert release_series("10.11.19-MariaDB-0+deb12u1") < release_series("11.8.6-MariaDB")
    assert release_series("9.7.4-1") == release_series("9.7.10")


def test_the_plan_says_that_a_standby_must_rejoin(tmp_path) -> None:
    (tmp_path / "topology.yml").write_text(
        "name: shop\nprovider: podman\nnetwork: {subnet: 10.89.9.0/24}\nnodes: {a: {}, b: {}, late1: {}}\n"
        "databases: {main: {mode: replication, nodes: [a, b], standby: {late1: 1h}}}\n"
    )
    workspace = Workspace.open(tmp_path)
    live = LiveDatabase("main", workspace.topology.databases["main"], workspace)
    lines = in_place.planned_changes(live, {}, replace(NOTE, seed="a"), 0)
    assert lines[-1] == "late1: the standby keeps the previous data until you run: cluster rejoin late1 main"
