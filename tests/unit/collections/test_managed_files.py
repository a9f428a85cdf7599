"""The module that checks and writes files."""

import subprocess
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.module_utils import folders
from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import managed_files


def test_files_that_are_not_listed_are_removed(tmp_path: Path) -> None:
    for name in ("__main__.py", "old.py", "engine/old.py", "engine/__pycache__/old.pyc", "__pycache__/old.pyc"):
        (tmp_path / name).parent.mkdir(exist_ok=True, parents=True)
        (tmp_path / name).touch()
    listed = [{"path": str(tmp_path / "__main__.py"), "folder": str(tmp_path)}, {"path": "/a", "folder": None}]
    items = list(managed_files.find_unlisted(listed))
    assert [item["path"] for item in items] == [str(tmp_path / "engine/old.py"), str(tmp_path / "old.py")]
    assert {item["state"] for item in items} == {"absent"}
    for item in items:
        Path(item["path"]).unlink()
    folders.remove_empty(str(tmp_path))
    assert {path.name for path in tmp_path.iterdir()} == {"__main__.py", "__pycache__"}


def test_a_placeholder_does_not_replace_a_file_of_the_user(tmp_path: Path) -> None:
    (tmp_path / "default").write_text("an older default page")
    (tmp_path / "own").write_bytes(b"\xff my shop")
    (tmp_path / "link").symlink_to("next-release")
    names = ("default", "own", "link", "missing")
    files = [{"path": str(tmp_path / name), "placeholder": "default page"} for name in names]
    items = managed_files.exclude_user_files(SimpleNamespace(params={"files": files}, check_mode=True))
    assert [Path(item["path"]).name for item in items] == ["default", "missing"]


def test_a_rejected_file_is_an_error(tmp_path: Path) -> None:
    """The module exits before it replaces any file."""

    def run(command: str, **_: Any) -> tuple[int, str, str]:
        result = subprocess.run(command, shell=True, capture_output=True, text=True, check=False)
        return result.returncode, result.stdout, result.stderr

    def fail(msg: str, **_: Any) -> None:
        raise ValueError(msg)

    staged = tmp_path / "staged"
    module = SimpleNamespace(run_command=run, fail_json=fail, tmpdir=str(tmp_path))
    item = {"path": "/etc/a.conf", "validate": "grep -q good %s"}
    staged.write_text("good")
    managed_files.validate_file(module, item, str(staged))
    staged.write_text("bad")
    with pytest.raises(ValueError, match=r"/etc/a\.conf was not replaced"):
        managed_files.validate_file(module, item, str(staged))


def test_invalid_python_is_rejected() -> None:
    item = {"path": "/usr/local/lib/cluster/x", "encoding": "text"}
    assert managed_files.compile_python({**item, "content": "x = 1\n"}) == (0, "", "")
    assert managed_files.compile_python({**item, "content": "x = \n"})[2].startswith(
        "SyntaxError: invalid syntax (x"
    )
