"""Files from a backup replace the current files. An interruption loses neither version."""

import os
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from cluster_node.backup_files import contents, replacement
from cluster_node.base.errors import RefusedError


class KilledError(BaseException):
    """Simulates that the program is killed."""


@pytest.fixture
def paths(tmp_path: Path) -> list[str]:
    for name in ("www", "conf"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "page").write_text("live")
    return [str(tmp_path / name) for name in ("www", "conf")]


def receive(paths: list[str], tmp_path: Path, text: str) -> None:
    """Create the files that the step `receive` would unpack."""
    for path in paths:
        target = Path(f"{tmp_path}/stage/web{path}")
        target.mkdir(parents=True)
        (target / "page").write_text(text)


def read_pages(paths: list[str]) -> list[str]:
    return [(Path(path) / "page").read_text() for path in paths]


def test_files_are_replaced_and_the_replacement_undone(paths: list[str], tmp_path: Path) -> None:
    receive(paths, tmp_path, "restored")
    assert replacement.replace_files(f"{tmp_path}/stage/web", paths)["aside"] == [
        f"{path}.before-restore" for path in paths
    ]
    assert read_pages(paths) == ["restored"] * 2
    replacement.undo(paths)
    assert read_pages(paths) == ["live"] * 2
    assert read_pages([f"{path}.restored-undone" for path in paths]) == ["restored"] * 2
    assert not any(replacement.delete_kept_files(f"{tmp_path}/stage/web", paths).values())
    assert sorted(entry.name for entry in tmp_path.iterdir()) == ["conf", "stage", "www"]


def kill_after(monkeypatch: pytest.MonkeyPatch, remaining: int) -> None:
    """Kill the program after this number of file system changes."""
    originals = {name: getattr(os, name) for name in ("rename", "makedirs", "unlink")}

    def wrap(original: Callable[..., Any]) -> Callable[..., Any]:
        def wrapper(*args: Any, **kwargs: Any) -> Any:
            nonlocal remaining
            remaining -= 1
            if remaining < 0:
                raise KilledError
            return original(*args, **kwargs)

        return wrapper

    for name, original in originals.items():
        monkeypatch.setattr(os, name, wrap(original))


@pytest.mark.parametrize("left", range(8))
@pytest.mark.parametrize("then", ["replace_files", "undo"])
def test_interrupted_step_is_repeated_or_undone(paths: list[str], tmp_path: Path, left: int, then: str) -> None:
    receive(paths, tmp_path, "restored")
    with pytest.MonkeyPatch.context() as patch:
        kill_after(patch, left)
        with suppress(KilledError):
            replacement.replace_files(f"{tmp_path}/stage/web", paths)
    replacement.undo(paths) if then == "undo" else replacement.replace_files(f"{tmp_path}/stage/web", paths)
    assert read_pages(paths) == (["restored"] * 2 if then == "replace_files" else ["live"] * 2)
    assert not replacement.kept_files(paths)["coming"]


def test_partly_deleted_files_are_not_used_again(paths: list[str], tmp_path: Path) -> None:
    receive(paths, tmp_path, "restored")
    replacement.replace_files(f"{tmp_path}/stage/web", paths)

    def kill(_path: str) -> None:
        raise KilledError

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(contents.shutil, "rmtree", kill)
        with pytest.raises(KilledError):
            replacement.delete_kept_files(f"{tmp_path}/stage/web", paths[:1])
    replacement.undo(paths[:1])
    assert read_pages(paths[:1]) == ["restored"]
    replacement.delete_kept_files(f"{tmp_path}/stage/web", paths)
    assert sorted(entry.name for entry in tmp_path.iterdir()) == ["conf", "stage", "www"]


def test_previous_files_are_not_overwritten(paths: list[str], tmp_path: Path) -> None:
    receive(paths, tmp_path, "restored")
    replacement.replace_files(f"{tmp_path}/stage/web", paths)
    with pytest.raises(RefusedError, match="kept aside"):
        replacement.receive(f"{tmp_path}/stage/web", paths)


def test_database_in_use_is_not_replaced(tmp_path: Path) -> None:
    database = tmp_path / "prometheus/metrics2"
    for folder in ("chunks_head", "wal"):
        (database / folder).mkdir(parents=True)
    for path in (database, database.parent):
        with (database / "wal/00000004").open("w"):
            for step in (
                partial(replacement.replace_files, f"{tmp_path}/stage/web"),
                replacement.undo,
                partial(replacement.receive, f"{tmp_path}/stage/web"),
            ):
                with pytest.raises(RefusedError, match="Prometheus uses .*metrics2: run `systemctl stop"):
                    step([str(path)])
        assert (database / "wal").is_dir()
    assert replacement.undo([str(database)])["aside"] == []


def test_a_snapshot_is_converted_to_the_files_of_its_service(
    paths: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The service's snapshot program converts the unpacked snapshot to data files in the step `receive`.

    That step comes before the service is stopped, and leaves the live files unchanged.
    """
    monkeypatch.setattr(replacement, "UNPACK_COMMAND", ["true"])

    def run(program: str, step: str, folder: str, target: str) -> str:
        assert (program, step, Path(folder).parent) == ("redis.snapshots", "put", Path(target))
        for path in paths:
            Path(f"{target}{path}").mkdir(parents=True)
            Path(f"{target}{path}/page").write_text("restored")
        return ""

    monkeypatch.setattr(replacement.snapshots, "run", run)
    replacement.receive(f"{tmp_path}/stage/sessions", paths, "redis.snapshots")
    assert read_pages(paths) == ["live"] * 2
    replacement.replace_files(f"{tmp_path}/stage/sessions", paths)
    assert read_pages(paths) == ["restored"] * 2
    assert not (tmp_path / "stage/sessions").exists()
