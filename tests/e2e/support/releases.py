"""Install an earlier release of `cluster` from the Git history, with the package versions of that time."""

import subprocess

import pytest

from .command import CHECKOUT


def install_release(commit, folder):
    """Install a release in a directory, and return the path of its `cluster` command."""
    archive = subprocess.run(["git", "-C", CHECKOUT, "archive", commit], capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"this checkout lacks the commit {commit}")
    subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
    subprocess.run([folder / "scripts/setup"], check=True)
    return folder / ".venv/bin/cluster"
