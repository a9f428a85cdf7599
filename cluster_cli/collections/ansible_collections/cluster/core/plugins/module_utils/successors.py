"""Store the successors of certificates, which the node installs by itself (cluster_node/certificates/files.py)."""

import os
import shutil
from collections.abc import Collection, Mapping
from pathlib import Path

from ansible_collections.cluster.core.plugins.module_utils import ledger

FOLDER = Path(ledger.FOLDER, "successors")


def following(name: str, installed: str) -> list[int]:
    """Return the Unix times from which the successors of the installed chain are used.

    The list is empty if that chain is not among the stored ones, because these may then have other names.
    """
    starts = sorted(int(path.stem) for path in (FOLDER / name).glob("[0-9]*.pem"))
    for position, start in enumerate(starts if installed else ()):
        if (FOLDER / name / f"{start}.pem").read_text("utf-8", "replace").endswith(installed):
            return starts[position + 1 :]
    return []


def is_ordered(name: str, installed: str) -> bool:
    """Return whether the node has ordered the installed chain from an ACME service."""
    path = FOLDER / name / "ordered"
    return path.exists() and path.read_text("utf-8", "replace") == installed


def unwanted(wanted: Collection[str]) -> list[str]:
    """Return the certificates that have successors, but are no longer needed."""
    return sorted(path.name for path in FOLDER.glob("*") if path.name not in wanted)


def replace(name: str, texts: Mapping[str, str]) -> None:
    """Replace all successors of a certificate. `texts` has each key and chain, by the time of its first use."""
    shutil.rmtree(FOLDER / name, ignore_errors=True)
    if not texts:
        return
    staged = FOLDER / f"{name}@new"  # after an interruption, `unwanted` finds it
    shutil.rmtree(staged, ignore_errors=True)
    for folder in (FOLDER.parent, FOLDER, staged):
        folder.mkdir(mode=0o700, exist_ok=True)
    for start, text in texts.items():
        with open(os.open(staged / f"{start}.pem", os.O_WRONLY | os.O_CREAT, 0o600), "w") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
    staged.rename(FOLDER / name)
