"""Find the local files and directories that a playbook copies, if they are outside the playbook's directory.

A playbook can compute paths in any way, so this is a heuristic. It errs on the side of finding too many paths.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from cluster_cli.topology.playbook_files import PLAYBOOK_DIR

# Where Ansible looks for files, relative to the directory of a task file.
ROLE_FOLDERS = ("", "files", "templates", "../files", "../templates", "..")
# Matches the value of `src` or of a loop over files. The value follows `:` or `=`, and may be quoted.
SOURCE_ARGUMENT = re.compile(
    r"""\b(?:src|script|with_file|with_fileglob|with_filetree|with_first_found)["']?\s*"""
    r"""(?::\s*(?:-\s+)?(?:"([^"\n]*)"|'([^'\n]*)'|([^\s"'][^,}\n]*))|=\s*["']?((?:\{\{.*?\}\}|[^\s"'])+))"""
)
# in a list, as for with_fileglob
GLOB_ITEM = re.compile(r"""^\s*-\s+["']?([^"'\n:]*[*?][^"'\n:]*)""", re.MULTILINE)
# Matches the argument of a lookup that reads files.
FILE_LOOKUP = re.compile(
    r"""\b(?:lookup|query|q)\(\s*["'](?:[\w.]+\.)?(?:file|fileglob|template|unvault|first_found|ini|csvfile)"""
    r"""["']\s*,\s*(?:(["'])([^"'\n]*)\1\s*[,)])?"""
)
PATH_LIKE = re.compile(r"~?[\w.@+-]*(?:/[\w.@+-]+)+")  # any other word that can be the path of a file
ROLE_PATH = re.compile(r"\{\{\s*role_path\s*\}\}")


def paths_outside(file: Path, text: str, playbook: Path) -> Iterator[Path | None]:
    """Yield each existing path that is mentioned in `text`, the content of one of a playbook's files.

    Yield None for a path that cannot be determined.
    """
    text = PLAYBOOK_DIR.sub(lambda _: str(playbook.parent), text)
    text = ROLE_PATH.sub(lambda _: str(file.parent.parent), text)
    names = [match[2] for match in FILE_LOOKUP.finditer(text)]
    if file.suffix in (".yml", ".yaml"):
        names += [next(filter(None, match.groups()), "") for match in SOURCE_ARGUMENT.finditer(text)]
        yield from (
            path
            for name in set(PATH_LIKE.findall(text))
            for path in candidate_paths(name, file, playbook)
            if is_file(path)
        )
        names += GLOB_ITEM.findall(text)
    for name in dict.fromkeys(names):
        if (path := constant_part(name or "")) is None:
            yield None
        else:
            yield from (
                candidate
                for candidate in candidate_paths(path, file, playbook)
                if is_file(candidate) or is_directory(candidate)
            )


def constant_part(name: str) -> str | None:
    """Return the constant part of a path: all of it, or the directory before its first template or wildcard.

    Return None if not even a directory is known.
    """
    prefix = re.split(r"\{[{%]|[*?\[]", name)[0]
    if prefix == name:
        return name.split(" #")[0].strip() or None
    folder = prefix.rpartition("/")[0]
    is_unknown = name.startswith("{") or ".." in name or (prefix.startswith("/") and not folder)
    return None if is_unknown else folder


def candidate_paths(name: str, file: Path, playbook: Path) -> Iterator[Path]:
    """Yield the paths outside the playbook's directory that a name can refer to."""
    if name.startswith(("/", "~")):
        try:
            yield Path(name).expanduser()
        except RuntimeError:  # ~user for an unknown user
            return
    elif ".." in name:
        yield from {
            (base / folder / name).resolve() for base in (file.parent, playbook.parent) for folder in ROLE_FOLDERS
        }


def is_file(path: Path) -> bool:
    """Return whether a path is a file. Return False if the current user cannot access the path."""
    try:
        return path.is_file()
    except OSError:
        return False


def is_directory(path: Path) -> bool:
    """Return whether a path is a directory. Return False if the current user cannot access the path."""
    try:
        return path.is_dir()
    except OSError:
        return False
