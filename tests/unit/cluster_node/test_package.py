"""Rules for all programs that run on nodes."""

import ast
from pathlib import Path

import pytest

from tests.paths import ROOT

MODULES = sorted((ROOT / "cluster_node").rglob("*.py"))
OLDEST_PYTHON = (3, 10)  # Python of Ubuntu 22.04


@pytest.mark.parametrize("path", MODULES, ids=lambda path: str(path.relative_to(ROOT)))
def test_modules_have_the_syntax_of_python_3_10(path: Path) -> None:
    ast.parse(path.read_text(encoding="utf-8"), feature_version=OLDEST_PYTHON)


def test_refused_error_is_defined_only_once() -> None:
    paths = [str(path.relative_to(ROOT)) for path in MODULES if "class RefusedError" in path.read_text()]
    assert paths == ["cluster_node/base/errors.py"]
