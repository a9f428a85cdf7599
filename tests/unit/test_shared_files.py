"""A system is named in few files that do not belong to its service."""

import ast
import re
from pathlib import Path

import pytest

from tests.paths import ROOT

MODEL, EXAMPLE = "cluster_cli/topology/model.py", "cluster_cli/templates/topologies/full.yml"
PACKAGES = "cluster_cli/platforms/debian.py"
FOLDERS = ("cluster_cli", "cluster_node", "roles", "playbooks")
SUFFIXES = (".py", ".yml", ".j2", ".toml")
PROSE = re.compile(r"^\s*(#|description:).*", re.MULTILINE)


def code_of(path: Path) -> str:
    """Return a file's text without its comments, docstrings and descriptions."""
    if path.suffix != ".py":
        return PROSE.sub("", path.read_text())
    tree = ast.parse(path.read_text())
    for node in ast.walk(tree):
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
            node.value.value = ""
    return ast.unparse(tree)


@pytest.mark.parametrize(
    ("system", "own_paths", "expected"),
    [
        ("etcd", "etcd|coordination|kubernetes", {MODEL, PACKAGES, EXAMPLE, "pyproject.toml"}),
        ("redis(?!patch|tribut)", "redis|caches", {MODEL, PACKAGES, EXAMPLE, "cluster_cli/platforms/ubuntu.py"}),
        (
            "gluster",
            "gluster|shares|share_mounts|nfs_ganesha|share-lease",
            {MODEL, PACKAGES, "pyproject.toml", "cluster_node/sites/existing.py", "cluster_node/sites/state.py"},
        ),
    ],
)
def test_no_further_shared_file_names_a_system(system: str, own_paths: str, expected: set[str]) -> None:
    """To make this test pass, declare the fact in the system's `Service`, and read the declaration."""
    files = [ROOT / "pyproject.toml", *(path for folder in FOLDERS for path in (ROOT / folder).rglob("*"))]
    named = {
        str(path.relative_to(ROOT))
        for path in files
        if path.suffix in SUFFIXES
        and not re.search(own_paths, str(path.relative_to(ROOT)))
        and re.search(system, path.read_text(), re.IGNORECASE)
        and re.search(system, code_of(path), re.IGNORECASE)
    }
    assert named <= expected
