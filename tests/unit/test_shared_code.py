"""A system declares what it needs, and shared code reads only the declarations."""

import ast
import re

import pytest

from cluster_cli.control.hooks import hooks
from cluster_cli.services import SERVICES
from tests.paths import ROOT

SHARED = ("base", "contract", "nodes", "operations", "providers", "render", "runs", "security")
SYSTEMS = re.compile(r"(?i)kubernetes|ceph|slurm|pacemaker|drbd|hadoop|spark|zabbix|opensearch")


def code_of(path):
    """Return a file without its comments and docstrings."""
    tree = ast.parse(path.read_text())
    for node in ast.walk(tree):
        if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef) and ast.get_docstring(node):
            node.body[0] = ast.Pass()
    return ast.unparse(tree)


def test_at_most_eight_shared_files_name_a_system():
    files = (path for folder in SHARED for path in (ROOT / "cluster_cli" / folder).rglob("*.py"))
    naming = [str(path.relative_to(ROOT)) for path in files if SYSTEMS.search(code_of(path))]
    assert len(naming) <= 8, "declare it in the Service, or move it to cluster_cli/control"


@pytest.mark.parametrize("service", [it for it in SERVICES if it.hooks], ids=lambda service: service.name)
def test_each_hook_exists(service):
    assert all(hooks(hook, [service.name])[service.name] for hook in service.hooks)
