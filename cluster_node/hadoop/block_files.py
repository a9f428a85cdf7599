"""Copy the files of blocks between the directories of a DataNode."""

import os
import shutil
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path

from cluster_node.base.errors import RefusedError

STAGED = ".cluster/moving"  # in a directory: files that are laid out like `current`, but not in use
RESERVE = 256 << 20  # bytes that stay free on each target
Files = dict[str, tuple[Path, os.stat_result]]  # by the path below `current`


def block_of(name: str) -> str:
    """Return the path of the block that a file belongs to.

    >>> block_of("a/blk_17_1001.meta"), block_of("a/blk_17")
    ('a/blk_17', 'a/blk_17')
    """
    return name.rpartition("_")[0] if name.endswith(".meta") else name


def generation(names: Iterable[str]) -> int:
    """Return the generation stamp of a block's files. It grows with each append.

    >>> generation(["a/blk_17", "a/blk_17_1001.meta"])
    1001
    """
    return max((int(name[:-5].rpartition("_")[2]) for name in names if name.endswith(".meta")), default=0)


def blocks_in(folder: Path, part: str = "current") -> dict[str, Files]:
    """Return the files of each block, also of the open ones."""
    blocks: dict[str, Files] = {}
    for state in ("finalized", "rbw"):
        for path in (folder / part).glob(f"BP-*/current/{state}/**/blk_*"):
            name = str(path.relative_to(folder / part))
            with suppress(FileNotFoundError):  # the running DataNode has deleted it
                blocks.setdefault(block_of(name), {})[name] = (path, path.stat())
    return blocks


def stage(sources: Sequence[Path], targets: Sequence[Path]) -> None:
    """Make the targets' staged files equal to the sources' blocks. Raises RefusedError without room."""
    blocks: dict[str, Files] = {}
    for source in sources:
        for block, files in blocks_in(source).items():
            blocks[block] = max(files, blocks.get(block, {}), key=generation)
    for target in targets:
        drop_staged(target, blocks)
    free = {target.stat().st_dev: shutil.disk_usage(target).free - RESERVE for target in targets}
    sizes = (stat.st_size for files in blocks.values() for _, stat in files.values() if stat.st_dev not in free)
    if (needed := sum(sizes)) > (room := sum(max(0, size) for size in free.values())):
        raise RefusedError(
            f"the blocks need {needed / 2**30:.1f} GiB, but {', '.join(map(str, targets))} can take "
            f"{room / 2**30:.1f} GiB. Are the disks mounted? Add room, or put the former `hadoop.directories` back"
        )
    for files in filter(None, blocks.values()):
        copy_block(files, targets)


def drop_staged(target: Path, blocks: dict[str, Files]) -> None:
    """Take the blocks that a target has completely out of `blocks`, and delete its other staged files."""

    def marks(files: Files) -> dict[str, tuple[int, int]]:
        return {name: (stat.st_size, stat.st_mtime_ns) for name, (_, stat) in files.items()}

    for block, files in blocks_in(target, STAGED).items():
        if block in blocks and marks(files) == marks(blocks[block]):
            del blocks[block]
        else:
            for path, _ in files.values():
                path.unlink()


def copy_block(files: Files, targets: Sequence[Path]) -> None:
    """Link a block's files into a target on their own disk, or else copy them to the one with the most room."""
    device = next(iter(files.values()))[1].st_dev
    target = max(targets, key=lambda it: (it.stat().st_dev == device, shutil.disk_usage(it).free))
    for name, (path, stat) in files.items():
        (copy := target / STAGED / name).parent.mkdir(parents=True, exist_ok=True)
        try:
            os.link(path, copy)
        except OSError:
            with suppress(FileNotFoundError):  # the running DataNode has deleted it
                shutil.copyfile(path, copy)
                os.utime(copy, ns=(stat.st_atime_ns, stat.st_mtime_ns))  # a later write then shows


def place(target: Path) -> None:
    """Move the staged blocks into use, unless the target has a newer generation of one."""
    present = blocks_in(target)
    for block, files in blocks_in(target, STAGED).items():
        if generation(files) < generation(older := present.get(block, {})):
            continue
        for path, _ in older.values():
            path.unlink()
        for name, (path, _) in files.items():
            (target / "current" / name).parent.mkdir(parents=True, exist_ok=True)
            path.rename(target / "current" / name)
