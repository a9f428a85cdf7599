"""Installed programs start without compiling their modules, and never run outdated code."""

import importlib.util
import subprocess
import sys
from pathlib import Path

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.module_utils import bytecode, file_changes


@pytest.fixture
def module(tmp_path: Path) -> Path:
    path = tmp_path / "shop.py"
    path.write_text("print('first')\n")
    bytecode.update(str(path))
    return path


def run_import(module: Path) -> tuple[str, bool]:
    """Import the module. Return its output, and whether Python used its bytecode."""
    args = [sys.executable, "-ESBv", "-c", "import shop"]
    result = subprocess.run(args, cwd=module.parent, capture_output=True, text=True, check=True)
    cache = importlib.util.cache_from_source(str(module))
    return result.stdout.strip(), f"code object from {cache!r}" in result.stderr


def test_python_uses_the_bytecode_only_for_the_same_source(module: Path) -> None:
    assert run_import(module) == ("first", True)
    module.write_text("print('other')\n")
    assert run_import(module) == ("other", False)
    bytecode.update(str(module))
    assert run_import(module) == ("other", True)


def test_only_edited_bytecode_is_written_again(module: Path) -> None:
    compiled = Path(importlib.util.cache_from_source(str(module)))
    inode = compiled.stat().st_ino
    bytecode.update(str(module))
    assert compiled.stat().st_ino == inode
    compiled.write_bytes(compiled.read_bytes().replace(b"first", b"other"))
    bytecode.update(str(module))
    assert run_import(module) == ("first", True)


def test_bytecode_causes_no_restart(module: Path) -> None:
    assert file_changes.files_below(str(module.parent)) == [str(module)]
