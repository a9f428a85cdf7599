"""File sets with patterns and excludes are backed up and restored, with the real tar."""

import io
import json
import os
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path
from typing import Any

import pytest

from cluster_node.backup_files import patterns
from cluster_node.backup_files.patterns import select_paths
from cluster_node.backup_files.trees import Files
from cluster_node.base import tar_members
from cluster_node.base.errors import RefusedError

ODD = os.fsdecode(b"-caf\xe9 \\t\n")
FILES = (
    "u1/www/page", "u1/www/.htaccess", "u1/www/cache/item", "u1/www/app/cache/item", "u1/www/app/error.log",
    "u1/mail/letter", "u2/www/page", "u2/www/cached", ".u3/www/page", f"{ODD}/www/page", "u4/notes", "plain",
)  # fmt: skip
RUN_STEP = """import sys
from cluster_node.backup_files import exchange
exchange.SETTINGS_FILE, exchange.STAGING_DIR = sys.argv.pop(1), sys.argv.pop(1)
sys.exit(exchange.main())"""


@pytest.fixture
def home(tmp_path: Path) -> Path:
    for name in FILES:
        write(tmp_path / "home" / name, "old")
    return tmp_path / "home"


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def back_up(entries: list[str], excludes: list[str]) -> bytes:
    files = Files(select_paths(entries, excludes), excludes)
    return b"".join(tar_members.archive(files.members(sorted(files.versions(), key=tar_members.tree_order))))


def stored(home: Path, entries: list[str], excludes: list[str]) -> list[str]:
    with tarfile.open(fileobj=io.BytesIO(back_up(entries, excludes))) as tar:
        return sorted(os.path.relpath(f"/{info.name}", home) for info in tar if not info.isdir())


def step(home: Path, *args: str, stdin: bytes = b"") -> Any:
    settings = home.parent / "settings.json"
    settings.write_text(json.dumps({"sets": {"web": [f"{home}/*/www"]}, "excludes": {"web": ["*/cache"]}}))
    command = [sys.executable, "-c", RUN_STEP, settings, home.parent / "stage", args[0], "web", *args[1:]]
    return json.loads(subprocess.run(command, input=stdin, stdout=subprocess.PIPE, check=True).stdout)


def test_a_pattern_selects_every_match_once(home: Path) -> None:
    expected = sorted(name for name in FILES if "/www/" in name)
    assert stored(home, [f"{home}/*/www", f"{home}/u?/www/page", f"{home}/u[12]/www"], []) == expected


def test_a_name_with_brackets_is_taken_literally_if_it_exists(home: Path) -> None:
    write(home / "u[1]/page", "")
    assert stored(home, [f"{home}/u[1]"], []) == ["u[1]/page"]


def test_files_that_a_restore_keeps_aside_do_not_match(home: Path) -> None:
    write(home / "u2.before-restore/www/page", "")
    assert patterns.expand(f"{home}/u2*") == [f"{home}/u2"]


@pytest.mark.parametrize(
    ("exclude", "left_out"),
    [
        ("*/cache", {"u1/www/cache/item", "u1/www/app/cache/item"}),
        ("cache", {"u1/www/cache/item", "u1/www/app/cache/item"}),
        ("HOME/*/www/cache", {"u1/www/cache/item"}),
        ("www/*/item", {"u1/www/cache/item"}),
        ("*.log", {"u1/www/app/error.log"}),
        ("*access", {"u1/www/.htaccess"}),
        ("HOME/u[^1]", {"u2/www/page", "u2/www/cached", "u4/notes"}),
        ("/cache", set()),
    ],
)
def test_backup_and_restore_agree_on_what_is_excluded(home: Path, exclude: str, left_out: set[str]) -> None:
    excludes = [exclude.replace("HOME", str(home))]
    assert set(FILES) - set(stored(home, [f"{home}/*"], excludes)) == left_out
    assert {name for name in FILES if patterns.is_excluded(f"{home}/{name}", excludes)} == left_out


@pytest.mark.parametrize(
    ("entry", "why"), [("*/none", "matches nothing"), ("none", "does not exist"), ("*/mail", "leaves nothing of")]
)
def test_a_path_that_selects_nothing_is_an_error(home: Path, entry: str, why: str) -> None:
    with pytest.raises(RefusedError, match=why):
        select_paths([f"{home}/u2", f"{home}/{entry}"], ["mail"])


def test_a_restore_replaces_the_matches_in_the_backup_and_keeps_excluded_files(home: Path) -> None:
    archive = back_up([f"{home}/*/www"], ["*/cache"])
    shutil.rmtree(home / "u2")
    for name in ("u1/www/page", "u1/www/app/cache/item", "u1/www/added", "u5/www/page"):
        write(home / name, "new")
    step(home, "receive", stdin=archive)
    assert step(home, "put")["aside"] == [f"{home}/{user}/www.before-restore" for user in (ODD, ".u3", "u1")]
    step(home, "forget")
    names = ("u1/www/page", "u2/www/page", "u1/www/app/cache/item", "u5/www/page")
    assert [(home / name).read_text() for name in names] == ["old", "old", "new", "new"]
    assert not (home / "u1/www/added").exists()
    assert not list(home.glob("*/www.*"))


def test_a_restore_is_undone(home: Path) -> None:
    step(home, "receive", stdin=back_up([f"{home}/*/www"], ["*/cache"]))
    write(home / "u1/www/page", "new")
    step(home, "put")
    assert not step(home, "undo")["aside"]
    assert [(home / "u1/www" / name).read_text() for name in ("page", "cache/item")] == ["new", "old"]


def test_only_absent_matches_are_restored(home: Path) -> None:
    archive = back_up([f"{home}/*/www"], [])
    shutil.rmtree(home / "u2/www")
    write(home / "u1/www/page", "new")
    step(home, "receive", "absent=0", stdin=archive)
    assert not step(home, "put", "absent=0")["aside"]
    assert [(home / user / "www/page").read_text() for user in ("u1", "u2")] == ["new", "old"]


def test_paths_that_overlap_through_a_link_are_refused(home: Path) -> None:
    (home / "u4/www").symlink_to(home / "u2/www")
    with pytest.raises(RefusedError, match="behind a link"):
        select_paths([f"{home}/u4", f"{home}/*/www/page"], [])
