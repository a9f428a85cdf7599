"""Collect this program for a runner, which must run exactly the control machine's version."""

import os
from collections.abc import Iterator
from functools import cache
from importlib import metadata
from pathlib import Path

import cluster_node
from cluster_cli.base.paths import PACKAGE, bundled_path
from cluster_cli.topology.model import Topology

DISTRIBUTION = "cluster-toolkit"
RELEASE, PYTHON_VERSION = "trixie", "3.13"
PACKAGES = ("receptor", "bubblewrap", "python3-venv", "openssh-client", "openssl", "ca-certificates", "procps")
BUNDLED = ("ansible.cfg", "playbooks", "roles", "tests/testinfra")  # see pyproject.toml


@cache
def program_files() -> dict[str, bytes]:
    """Return the content of the program's files, by their paths in the wheel."""
    roots = {"cluster_cli": PACKAGE, "cluster_node": Path(cluster_node.__file__).parent}
    roots |= {f"cluster_cli/bundle/{name}": bundled_path(name) for name in BUNDLED}
    return dict(sorted(item for name, root in roots.items() for item in read_tree(name, str(root))))


def read_tree(name: str, path: str) -> Iterator[tuple[str, bytes]]:
    """Yield the name and content of a file, or of the files below a directory. Caches are left out."""
    try:
        entries = os.listdir(path)  # noqa: PTH208 (pathlib would double the time, which every command pays)
    except NotADirectoryError:
        yield name, Path(path).read_bytes()
        return
    for entry in entries:
        if entry != "__pycache__" and not entry.startswith("."):
            yield from read_tree(f"{name}/{entry}", f"{path}/{entry}")


def extra_packages(topology: Topology) -> list[str]:
    """Return the optional Python packages that a topology needs."""
    return ["acme", "josepy"] if topology.certificates.acme else []


def requirements(topology: Topology) -> str:
    """Return pip's list of the packages that the program needs."""
    needed = [line for line in metadata.requires(DISTRIBUTION) or () if "extra ==" not in line]
    return "".join(f"{line}\n" for line in (*needed, *extra_packages(topology)))


def constraints() -> str:
    """Return pip's list of the versions that this machine has."""
    versions = {item.name: item.version for item in reversed(list(metadata.distributions()))}
    return "".join(f"{name}=={version}\n" for name, version in sorted(versions.items()))
