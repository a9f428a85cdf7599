"""A program for the nodes is installed with all modules that it imports, and with no other modules."""

import re
import subprocess
import sys
from functools import cache
from pathlib import Path

import pytest

from cluster_cli.base import node_programs
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.node_programs import managed_files, program_script
from tests.paths import ROOT

MODULES = {
    "__init__": '"""Programs."""\n',
    "base/__init__": "",
    "base/files": "def read() -> str:\n    return 'read'\n",
    "base/embedded": (ROOT / "cluster_node/base/embedded.py").read_text(),
    "base/unused": "",
    "logs/__init__": "",
    "logs/single": "def main() -> int:\n    print('single')\n    return 3\n",
    "logs/service": "import gc\nimport cluster_node.logs.late\n\nmain = lambda: print(gc.isenabled())\n",
    "logs/late": "NAME = 'late'\n",
    "logs/program": (
        "from cluster_node.base.files import read\n\n\ndef main() -> None:\n"
        "    from cluster_node.logs import late\n\n    print(read(), late.NAME)\n"
    ),
}


@pytest.fixture(autouse=True)
def package(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name, text in MODULES.items():
        path = tmp_path / f"checkout/cluster_node/{name}.py"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    monkeypatch.setattr(node_programs, "bundled_path", lambda name: tmp_path / "checkout" / name)
    # This package gets caches of its own.
    for name in ("program_modules", "module_exists", "source_path", "source_text", "import_prelude"):
        monkeypatch.setattr(node_programs, name, cache(getattr(node_programs, name).__wrapped__))


def install_and_run(program: str, path: Path) -> subprocess.CompletedProcess[str]:
    """Install a program as the role does, and run it."""
    for file in managed_files(program, str(path)):
        Path(file["path"]).parent.mkdir(parents=True, exist_ok=True)
        Path(file["path"]).write_text(file["content"])
    return subprocess.run([sys.executable, "-IB", path], capture_output=True, text=True, check=False)


def test_a_program_with_imports_is_installed_as_a_directory(tmp_path: Path) -> None:
    result = install_and_run("logs.program", tmp_path / "installed")
    assert (result.stdout, result.stderr, result.returncode) == ("read late\n", "", 0)
    files = {str(path.relative_to(tmp_path / "installed")) for path in (tmp_path / "installed").rglob("*.*")}
    modules = {"__init__", "base/__init__", "base/files", "logs/__init__", "logs/late", "logs/program"}
    assert files == {"__main__.py", *(f"cluster_node/{name}.py" for name in modules)}


def test_a_program_runs_with_garbage_collection(tmp_path: Path) -> None:
    assert install_and_run("logs.service", tmp_path / "installed").stdout == "True\n"


def test_a_program_without_imports_is_installed_as_one_file(tmp_path: Path) -> None:
    result = install_and_run("logs.single", tmp_path / "installed")
    assert (result.stdout, result.stderr, result.returncode) == ("single\n", "", 3)
    result = subprocess.run([sys.executable, "-"], input=program_script("logs.single"), text=True, check=False)
    assert result.returncode == 3


def test_a_program_with_imports_can_be_sent_over_stdin() -> None:
    script = program_script("logs.program")
    result = subprocess.run([sys.executable, "-I", "-"], input=script, text=True, capture_output=True, check=False)
    assert (result.stdout, result.stderr, result.returncode) == ("read late\n", "", 0)


def test_a_script_leaves_no_modules_in_its_process() -> None:
    before = dict(sys.modules)
    with pytest.raises(SystemExit):
        exec(program_script("logs.program"), {})  # noqa: S102
    assert sys.modules == before


def test_the_error_names_a_missing_program() -> None:
    with pytest.raises(ClusterError, match=r"no program or module cluster_node\.logs\.other"):
        managed_files("logs.other", "/usr/local/lib/cluster/other")


def test_only_this_module_reads_the_source_of_programs():
    reads = re.compile(r"source_(path|text)\(|Path\((str\()?\w+\.__file__\)+\.read_text")
    files = (path for path in (ROOT / "cluster_cli").rglob("*.py") if "collections" not in path.parts)
    assert [path.name for path in files if reads.search(path.read_text())] == ["node_programs.py"]
