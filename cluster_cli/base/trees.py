"""List the files of a directory that the user supplies, through symbolic links too."""

from collections.abc import Callable, Iterator
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit

Filter = Callable[[str, Path], bool]  # gets the name below the listed directory, and the path


def files_below(folder: Path, leaves_out: Filter = lambda *_: False, *, dangling: bool = False) -> dict[str, Path]:
    """Return the files below a directory by their relative names, in order.

    Raises ClusterError (exit 2) if a directory cannot be read, or if a link leads to one that contains it.

    Args:
        leaves_out: Whether to skip a file, or a directory with its content.
        dangling: Whether to include links whose target does not exist on this machine.
    """

    def walk(current: Path, prefix: str, outer: frozenset[Path]) -> Iterator[tuple[str, Path]]:
        if (real := current.resolve()) in outer:
            message = f"{current} is a link to a directory that contains it"
            raise ClusterError(message, hint="remove the link", code=Exit.USAGE)
        for path in sorted(current.iterdir()):
            if leaves_out(name := prefix + path.name, path):
                continue
            if path.is_dir():
                yield from walk(path, f"{name}/", outer | {real})
            elif path.is_file() or (dangling and not path.exists()):
                yield name, path

    try:
        return dict(walk(folder, "", frozenset()))
    except OSError as error:
        message = f"{error.filename} cannot be read"
        raise ClusterError(message, why=str(error.strerror), hint="make it readable", code=Exit.USAGE) from None
