"""The groups of tests that `make test` runs, and their files."""

import ast
import sys
from functools import cache
from importlib.machinery import SourceFileLoader
from importlib.util import module_from_spec, spec_from_loader
from pathlib import Path
from types import ModuleType

from tests.paths import ROOT

DRILL = "only_in_drills"


@cache
def script(name: str) -> ModuleType:
    """Return a program in scripts/ as a module."""
    if str(ROOT / "scripts") not in sys.path:
        sys.path.append(str(ROOT / "scripts"))
    loader = SourceFileLoader(f"script_{name}", str(ROOT / "scripts" / name))
    spec = spec_from_loader(loader.name, loader)
    assert spec
    module = module_from_spec(spec)
    loader.exec_module(module)
    return module


def files_of(group: str) -> list[Path]:
    """Return the files with the tests of a group; none if `make test` does not run it."""
    kind, name = group.split(" ", 1)
    if kind == "unit":
        return [ROOT / name] if name.startswith(("tests/unit/", "tests/golden/")) else []
    if kind == "e2e":
        files = script("e2e").groups_and_modules().get(name, [])
        return [Path(file) for file in files] if files and script("e2e").has_tests(files) else []
    if name not in scenarios():
        return []
    tests, faults = ROOT / "tests/testinfra", ROOT / "molecule" / name / "side_effect.yml"
    of_several_roles = script("molecule").IMPORTED.search(faults.read_text())
    return sorted((tests if of_several_roles else tests / name).rglob("test_*.py"))


def scenarios() -> set[str]:
    """Return the molecule scenarios that `make test` runs."""
    molecule = script("molecule")
    return (
        set(molecule.scenarios()) - molecule.tested_in_another() - molecule.SECOND_ENGINE - molecule.ONLY_FOR_LABS
    )


def functions_in(file: Path) -> set[str]:
    """Return the names of the test functions in a file, except those that run only in `make drill`."""
    functions = (each for each in ast.parse(file.read_text()).body if isinstance(each, ast.FunctionDef))
    return {
        each.name
        for each in functions
        if each.name.startswith("test_") and DRILL not in map(ast.unparse, each.decorator_list)
    }
