"""A program that is one file can replace a directory, and the other way round."""

import json
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.cluster.core.plugins.module_utils import file_digests, ledger, previous_files
from ansible_collections.cluster.core.plugins.modules import managed_files, undo

FORMS = {
    "file": {"": "print('file')"},
    "directory": {"/__main__.py": "import a.b", "/a/b.py": "print('directory')"},
}
both_ways = pytest.mark.parametrize(("old", "new"), [("file", "directory"), ("directory", "file")])


@pytest.fixture
def program(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    monkeypatch.setattr(previous_files, "FOLDER", str(tmp_path / "run/previous"))
    monkeypatch.setattr(file_digests, "DIGESTS", str(tmp_path / "lib/files.json"))
    for name, path in {"FOLDER": "lib", "LEDGER": "lib/ledger.json", "ORIGINALS": "lib/originals"}.items():
        monkeypatch.setattr(ledger, name, str(tmp_path / path))
    monkeypatch.setattr(ledger, "record_initial_state", lambda: None)
    return str(tmp_path / "program")


def install(path: str, form: str, *, check_mode: bool = False, **options: str) -> bool:
    """Install a form of the program, and return whether that is a change."""

    def fail(msg: str, **_: Any) -> None:
        raise ValueError(msg)

    common = {"state": "present", "validate": managed_files.PYTHON_VALIDATOR, **options}
    files = [
        managed_files.absent(path + name, name and path) | {"content": text} | common
        for name, text in FORMS[form].items()
    ]
    module = SimpleNamespace(
        params={"files": files},
        check_mode=check_mode,
        fail_json=fail,
        add_cleanup_file=lambda _: None,
        load_file_common_arguments=lambda *_, **__: {},
        set_fs_attributes_if_different=lambda *_, **__: False,
    )
    module.params["files"] = managed_files.all_items(module)
    return bool(managed_files.apply(module)["changed"])


def output(path: str) -> str:
    return subprocess.run([sys.executable, "-IB", path], capture_output=True, text=True, check=True).stdout.strip()


@both_ways
def test_the_form_changes_after_a_plan_and_a_validation(program: str, old: str, new: str) -> None:
    install(program, old)
    assert install(program, new, check_mode=True)
    with pytest.raises(ValueError, match="failed validation"):
        install(program, new, content="x = ")
    assert output(program) == old
    assert install(program, new)
    assert output(program) == new
    assert not install(program, new)
    assert set(json.loads(Path(file_digests.DIGESTS).read_text())) == {program + name for name in FORMS[new]}


@both_ways
def test_an_unhealthy_service_gets_the_old_form_back(program: str, old: str, new: str) -> None:
    install(program, old)
    previous_files.discard(previous_files.list_backed_up([program]))
    install(program, new)
    rejected = previous_files.restore(previous_files.list_backed_up([program]))
    assert output(program) == old
    previous_files.write(rejected)
    assert output(program) == new


@both_ways
def test_either_form_is_removed(program: str, old: str, new: str) -> None:
    install(program, old)
    install(program, new, state="absent")
    assert not Path(program).exists()


@both_ways
def test_undo_restores_the_file_of_the_user(program: str, old: str, new: str) -> None:
    Path(program).write_text("print('mine')")
    install(program, old)
    install(program, new)
    undo.restore_files(ledger.read())
    assert output(program) == "mine"


def test_a_directory_of_the_user_is_kept(program: str) -> None:
    install(program, "directory")
    Path(program, "notes").touch()
    with pytest.raises(ValueError, match="files that `cluster` did not write"):
        install(program, "file")
