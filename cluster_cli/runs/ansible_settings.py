"""Speed Ansible up: use Mitogen's strategy if it is compatible, and load only the required collection.

Mitogen reuses one Python process per node instead of starting a process per task. Tasks behave the same with it.
"""

import os
import sys
from importlib.metadata import PackageNotFoundError, version
from importlib.util import find_spec
from pathlib import Path

from cluster_cli.base.paths import PACKAGE

ACCELERATE_VARIABLE = "CLUSTER_ACCELERATE"
TESTED_VERSION = (2, 22)  # of ansible-core. Mitogen and the strategy `accelerated` use its internals.
BUNDLED_COLLECTIONS = PACKAGE / "collections"
OWN_STRATEGY = "cluster.core.accelerated"
# To save time, skip the task in which Ansible checks the variables of each role. That task has the tag `always`.
# The checks make up a fifth of all tasks. They are not needed, because the variables come from a valid topology.
# Facts are still gathered, because the task that gathers them has the tags of its play instead of `always`.
WITHOUT_ARGUMENT_CHECKS = "--skip-tags=always"


def strategy() -> dict[str, str]:
    """Return the environment variables that select the strategy, or {} to use Ansible's default strategy."""
    folder = mitogen_plugin_folder()
    is_tested = package_version("ansible-core") == TESTED_VERSION
    if os.environ.get(ACCELERATE_VARIABLE) == "0" or folder is None or not is_tested:
        return {}
    return {"ANSIBLE_STRATEGY_PLUGINS": str(folder), "ANSIBLE_STRATEGY": OWN_STRATEGY}


def launcher() -> list[str]:
    """Return the prefix of the command line that makes `ansible-playbook` start faster, or [] if there is none."""
    if not strategy():
        return []
    return [sys.executable, "-P", "-m", "cluster_cli.runs.quick_start"]


def collections() -> dict[str, str]:
    """Return the environment variables that limit Ansible to the collection that comes with `cluster`.

    The PyPI package `ansible` contains a hundred collections. Without this limit, Mitogen searches all of them
    before it runs a module from any collection. The search takes a third of a second for each node and task.
    """
    return {"ANSIBLE_COLLECTIONS_PATH": str(BUNDLED_COLLECTIONS), "ANSIBLE_COLLECTIONS_SCAN_SYS_PATH": "False"}


def mitogen_plugin_folder() -> Path | None:
    """Return the directory of Mitogen's strategy plugins, or None if Mitogen is not installed."""
    spec = find_spec("ansible_mitogen")
    locations = list(spec.submodule_search_locations or ()) if spec else []
    return Path(locations[0]) / "plugins" / "strategy" if locations else None


def package_version(package: str) -> tuple[int, ...]:
    """Return the major and minor version of a package, or (0, 0) if it is not installed."""
    try:
        return tuple(int(part) for part in version(package).split(".")[:2])
    except (PackageNotFoundError, ValueError):
        return (0, 0)
