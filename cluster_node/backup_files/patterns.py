"""Expand the patterns in the paths of a file set, and match its excludes.

`*`, `?` and `[...]` match within one part of a path. Unlike in a shell, they also match a leading dot.
"""

import os
from collections.abc import Container, Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from cluster_node.base.errors import RefusedError
from cluster_node.base.restore_suffixes import PREVIOUS, UNDONE

# A restore keeps files next to the restored path, with these suffixes.
INCOMING = ".restored-coming"
DELETED = ".deleted"  # added to the name of files that are being deleted
RESTORE_SUFFIXES = (INCOMING, PREVIOUS, UNDONE, PREVIOUS + DELETED, UNDONE + DELETED)
# If a directory cannot be renamed, a restore keeps files in its subdirectory of this name.
WORK_FOLDER = ".cluster-restore"


def is_pattern(path: str) -> bool:
    """Return whether a path has a wildcard."""
    return any(character in path for character in "*?[")


def expand(pattern: str, root: str = "", suffix: str = "") -> list[str]:
    """Return the existing paths that match. If a path has exactly the pattern as its name, return only that path.

    Files that a restore keeps aside never match. Raises OSError if a directory cannot be read.

    Args:
        root: A directory that stands for `/`. The results do not include it.
        suffix: Look for paths that have this suffix added. The results do not include it.
    """
    if os.path.lexists(root + pattern + suffix):
        return [pattern]
    paths, parts = [""], pattern.split("/")[1:]
    for number, part in enumerate(parts, 1):
        ending = suffix if number == len(parts) else ""
        paths = [f"{path}/{name}" for path in paths for name in matching_names(f"{root}{path}/", part, ending)]
    return [path for path in paths if os.path.lexists(root + path + suffix)]


def matching_names(folder: str, part: str, suffix: str) -> list[str]:
    """Return the names in a directory that are a match of `part` followed by `suffix`, without that suffix."""
    if not is_pattern(part):
        return [part]
    try:
        names = [name.removesuffix(suffix) for name in os.listdir(folder) if name.endswith(suffix)]
    except (FileNotFoundError, NotADirectoryError):
        return []
    kept_aside = (*RESTORE_SUFFIXES, WORK_FOLDER)
    return sorted(name for name in names if name and matches(name, part) and not name.endswith(kept_aside))


def matches(name: str, part: str) -> bool:
    """Return whether a file name matches one part of a pattern. As in tar, `[^a]` means the same as `[!a]`."""
    return fnmatchcase(name, part.replace("[^", "[!"))


def parents(path: str) -> Iterator[str]:
    """Yield the directories above a path."""
    return map(str, PurePosixPath(path).parents)


def is_excluded(path: str, excludes: Sequence[str]) -> bool:
    """Return whether an exclude matches a path, or a directory above it.

    An exclude that begins with `/` matches from the root. Any other exclude matches at any depth.
    """
    names = path.split("/")[1:]
    for exclude in excludes:
        parts = exclude.removeprefix("/").split("/")
        starts = range(len(names) - len(parts) + 1)
        if any(all(map(matches, names[start:], parts)) for start in starts[: 1 if exclude[0] == "/" else None]):
            return True
    return False


def select_paths(entries: Sequence[str], excludes: Sequence[str]) -> list[str]:
    """Return the paths to archive. Raises RefusedError if one of a set's paths or patterns selects nothing."""
    selected: dict[str, None] = {}
    for entry in entries:
        found = expand(entry)
        if not found:
            raise RefusedError(f"{entry} {'matches nothing' if is_pattern(entry) else 'does not exist'}")
        included = [path for path in found if not is_excluded(path, excludes)]
        if not included:
            raise RefusedError(f"`exclude` leaves nothing of {entry}")
        selected |= dict.fromkeys(included)
    return [path for path in selected if not is_covered(path, selected)]


def is_covered(path: str, selected: Container[str]) -> bool:
    """Return whether a path is inside a selected directory.

    Raises RefusedError if a link or a mount lies between them, because the two could not be restored together.
    """
    outer = next((parent for parent in parents(path) if parent in selected), None)
    if outer is None:
        return False
    between = [parent for parent in parents(path) if len(parent) >= len(outer)]
    if any(map(os.path.islink, between)) or os.lstat(path).st_dev != os.lstat(outer).st_dev:
        raise RefusedError(f"{path} is inside {outer}, behind a link or a mount; put it into another file set")
    return True
