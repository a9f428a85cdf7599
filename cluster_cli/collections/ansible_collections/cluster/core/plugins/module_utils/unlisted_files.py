"""Remove leftovers of the cluster that the ledger does not list.

The ledger is the node's record of the changes that `cluster` made. The leftovers are Python bytecode,
SSH key pairs, empty directories, and files that remain after a package is purged.
"""

import glob
import os
import shutil
from collections.abc import Iterable, Iterator, Mapping
from types import ModuleType
from typing import Any

PYTHON_FOLDERS = ("/etc/cluster", "/usr/local/lib/cluster")  # Python programs write bytecode there
STANDARD_PARENTS = ("/", "/usr/local")  # parents of directories that exist on every Debian system
CERTIFICATE = "/.ssh/id_cluster-cert.pub"  # the key pair is in the same directory
OWN_FOLDER = "/.removed-by-cluster-down"  # a role writes this file into a directory that other programs fill


def remove(packages: ModuleType, changes: Mapping[str, Any]) -> None:
    """Remove leftovers of the cluster that are not listed in the ledger `changes`.

    Call this after the files and packages in the ledger have been removed.
    """
    for folder in PYTHON_FOLDERS:
        for cache in glob.glob(f"{folder}/**/__pycache__", recursive=True):
            shutil.rmtree(cache)
    for path in changes["created"]:
        if path.endswith(OWN_FOLDER):
            shutil.rmtree(os.path.dirname(path), ignore_errors=True)
    private_keys = [path[: -len("-cert.pub")] for path in changes["created"] if path.endswith(CERTIFICATE)]
    left_by_purge = [path for package, path in packages.LEFT_BY_REMOVAL.items() if package in changes["packages"]]
    paths = [*left_by_purge, *private_keys, *(f"{path}.pub" for path in private_keys)]
    for path in paths:
        if os.path.exists(path):
            os.unlink(path)
    remove_folders(packages, [*changes["created"], *paths])


def remove_folders(packages: ModuleType, paths: Iterable[str]) -> None:
    """Remove each parent directory of these files if it is empty and belongs to no package."""
    folders = {folder for path in paths for folder in parent_folders(path) if os.path.isdir(folder)}
    for folder in sorted(folders - packages.files().keys(), key=len, reverse=True):
        if not os.listdir(folder):
            os.rmdir(folder)


def parent_folders(path: str) -> Iterator[str]:
    """Yield the parent directories of a file, except for directories that exist on every system."""
    folder = os.path.dirname(path)
    while os.path.dirname(folder) not in STANDARD_PARENTS:
        yield folder
        folder = os.path.dirname(folder)
