"""Unpack the archive of a system that has no package. Each version has its own directory."""

import shutil
from collections.abc import Callable
from pathlib import Path

from cluster_node.base.commands import run


def unpack(archive: str, target: Path, prepare: Callable[[Path], Path]) -> None:
    """Create `target` completely or not at all, and delete the archive.

    `prepare` gets the unpacked files, checks them, and returns the directory that becomes `target`.
    """
    work = target.with_name("unpacking")
    shutil.rmtree(work, ignore_errors=True)  # of an interrupted run
    work.mkdir()
    try:
        run("tar", "--extract", "--no-same-owner", "--strip-components=1", f"--file={archive}", f"-C{work}")
        root = prepare(work)
        run("chmod", "-R", "u=rwX,go=rX", str(root))
        run("sync", "--file-system", str(root))
        remove_old_versions(target.parent)
        root.rename(target)
        target.touch()
    finally:
        shutil.rmtree(work, ignore_errors=True)
        Path(archive).unlink()


def remove_old_versions(parent: Path) -> None:
    """Delete all versions but the last, which servers and jobs may still use."""
    for folder in sorted(parent.glob("[0-9]*"), key=lambda path: path.stat().st_mtime)[:-1]:
        shutil.rmtree(folder)
