"""Check the control machine. Each failed check comes with a hint on how to fix it."""

import shutil
import sys
from collections.abc import Iterator
from importlib.metadata import PackageNotFoundError, version
from pathlib import Path

from cluster_cli.base.paths import PACKAGE, bundled_path
from cluster_cli.platforms import install_hint
from cluster_cli.providers.interface import Check
from cluster_cli.providers.loading import provider_checks
from cluster_cli.render.workspace import Workspace

REQUIRED_PACKAGES = (
    "ansible-core",
    "ansible-runner",
    "pytest-testinfra",
    "pydantic",
    "ruamel.yaml",
    "cryptography",
)
MIN_PYTHON = (3, 15)


def examine(cluster: Path | None, engine: str | None) -> list[Check]:
    """Run all checks, and return their results.

    Args:
        cluster: The path of a topology whose provider is checked.
        engine: The container engine to check. If both arguments are None, the installed engine is checked.
    """
    topology = Workspace.open(cluster).topology if cluster and not engine else None
    return [*python_checks(), *program_checks(), *bundled_file_checks(), *provider_checks(topology, engine)]


def python_checks() -> Iterator[Check]:
    """Check Python and the required packages."""
    python_version = ".".join(map(str, sys.version_info[:3]))
    is_supported = sys.version_info[:2] >= MIN_PYTHON
    yield Check("python", "ok" if is_supported else "fail", python_version, "install Python 3.15 or newer")
    for name in REQUIRED_PACKAGES:
        try:
            yield Check(name, "ok", version(name), "")
        except PackageNotFoundError:
            yield Check(name, "fail", "not installed", "pip install -r requirements.lock, or: make setup")


def program_checks() -> Iterator[Check]:
    """Check that the required programs are installed."""
    for name, package in (("ssh", "openssh-client"), ("ssh-keygen", "openssh-client")):
        path = shutil.which(name)
        yield Check(name, "ok" if path else "fail", path or "not found", install_hint(package))
    next_to_python = Path(sys.executable).parent / "ansible-playbook"
    path = str(next_to_python) if next_to_python.exists() else shutil.which("ansible-playbook")
    yield Check("ansible-playbook", "ok" if path else "fail", path or "not found", "make setup")


def bundled_file_checks() -> Iterator[Check]:
    """Check the files that ship with this program: playbooks, roles, tests and the collection."""
    paths = {
        "playbooks": bundled_path("playbooks") / "site.yml",
        "roles": bundled_path("roles") / "base",
        "programs for nodes": bundled_path("cluster_node") / "base",
        "verification": bundled_path("tests") / "testinfra" / "conftest.py",
        "collection cluster.core": PACKAGE / "collections/ansible_collections/cluster/core/README.md",
    }
    for name, path in paths.items():
        exists = path.exists()
        yield Check(
            name, "ok" if exists else "fail", "found" if exists else f"missing: {path}", "reinstall cluster"
        )
