"""List the test groups that `make test` runs, and the test files of each group.

A test group has the form `unit FILE`, `molecule SCENARIO` or `e2e GROUP`.
"""

import ast
import sys
from functools import cache
from importlib.machinery import SourceFileLoader
from importlib.util import module_from_spec, spec_from_loader
from pathlib import Path
from types import ModuleType

from tests.paths import ROOT

DRILL_DECORATOR = "only_in_drills"


@cache
def load_script(name: str) -> ModuleType:
    """Return a program in scripts/ as a module."""
    if str(ROOT / "scripts") not in sys.path:
        sys.path.append(str(ROOT / "scripts"))
    loader = SourceFileLoader(f"script_{name}", str(ROOT / "scripts" / name))
    spec = spec_from_loader(loader.name, loader)
    assert spec
    module = module_from_spec(spec)
    loader.exec_module(module)
    return module


def group_files(group: str) -> list[Path]:
    """Return the test files of a group, or an empty list if `make test` does not run the group."""
    kind, name = group.split(" ", 1)
    if kind == "unit":
        return [ROOT / name] if name.startswith(("tests/unit/", "tests/golden/")) else []
    if kind == "e2e":
        files = load_script("e2e").groups_and_modules().get(name, [])
        return [Path(file) for file in files] if files and load_script("e2e").has_tests(files) else []
    if name not in scenarios():
        return []
    tests, faults = ROOT / "tests/testinfra", ROOT / "molecule" / name / "side_effect.yml"
    covers_several_roles = load_script("molecule").IMPORTED.search(faults.read_text())
    return sorted((tests if covers_several_roles else tests / name).rglob("test_*.py"))


def scenarios() -> set[str]:
    """Return the molecule scenarios that `make test` runs."""
    molecule = load_script("molecule")
    return set(molecule.scenarios()) - molecule.skipped_scenarios()


def list_test_functions(file: Path) -> set[str]:
    """Return the names of the test functions in a file, except those that run only in `make drill`."""
    functions = (node for node in ast.parse(file.read_text()).body if isinstance(node, ast.FunctionDef))
    return {
        node.name
        for node in functions
        if node.name.startswith("test_") and DRILL_DECORATOR not in map(ast.unparse, node.decorator_list)
    }
