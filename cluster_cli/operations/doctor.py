"""Check the control machine. Each failed check has a hint."""

import shutil
import sys
from collections.abc import Iterator
from importlib.metadata import PackageNotFoundError, version
from pathlib import Path

from cluster_cli.base.paths import PACKAGE, shipped
from cluster_cli.lab.probe import Check, checks

NEEDED = ("ansible-core", "ansible-runner", "pytest-testinfra", "pydantic", "ruamel.yaml", "cryptography")
OLDEST = (3, 11)


def examine(cluster: Path | None, engine: str | None) -> list[Check]:
    """Run all checks, and return their results.

    Args:
        cluster: A topology whose container engine is checked.
        engine: The container engine to check. Without either argument, the installed engine is checked.
    """
    results = [*python_checks(), *program_checks(), *shipped_checks()]
    if engine is None and cluster is not None:
        from cluster_cli.render.workspace import Workspace

        provider = Workspace.open(cluster).topology.provider
        engine = None if provider == "existing" else provider
        if engine is None:
            return results
    return results + checks(
        engine or ("docker" if shutil.which("docker") and not shutil.which("podman") else "podman")
    )


def python_checks() -> Iterator[Check]:
    """Check Python and the required packages."""
    running = ".".join(map(str, sys.version_info[:3]))
    fits = sys.version_info[:2] >= OLDEST
    yield Check("python", "ok" if fits else "fail", running, "install Python 3.11 or newer")
    for name in NEEDED:
        try:
            yield Check(name, "ok", version(name), "")
        except PackageNotFoundError:
            yield Check(name, "fail", "not installed", "pip install -r requirements.lock, or: make setup")


def program_checks() -> Iterator[Check]:
    """Check the required programs."""
    for name, package in (("ssh", "openssh-client"), ("ssh-keygen", "openssh-client")):
        path = shutil.which(name)
        yield Check(name, "ok" if path else "fail", path or "not found", f"apt-get install {package}")
    beside = Path(sys.executable).parent / "ansible-playbook"
    path = str(beside) if beside.exists() else shutil.which("ansible-playbook")
    yield Check("ansible-playbook", "ok" if path else "fail", path or "not found", "make setup")


def shipped_checks() -> Iterator[Check]:
    """Check the files that ship with this program: playbooks, roles, tests and the collection."""
    paths = {
        "playbooks": shipped("playbooks") / "site.yml",
        "roles": shipped("roles") / "base",
        "programs for nodes": shipped("cluster_node") / "base",
        "verification": shipped("tests") / "testinfra" / "conftest.py",
        "collection cluster.core": PACKAGE / "collections/ansible_collections/cluster/core/README.md",
    }
    for name, path in paths.items():
        exists = path.exists()
        yield Check(
            name, "ok" if exists else "fail", "found" if exists else f"missing: {path}", "reinstall cluster"
        )
