"""Find the paths on this machine that a playbook copies from outside of its own directory.

A playbook can compute paths in any way, so this is a guess. It prefers too many paths to too few.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from cluster_cli.topology.playbook_files import PLAYBOOK_DIR

# Where Ansible looks for files, relative to the directory of a task file.
ROLE_FOLDERS = ("", "files", "templates", "../files", "../templates", "..")
# The value of `src` and of loops over files: quoted, after a colon, or after an equals sign.
SOURCE = re.compile(
    r"""\b(?:src|script|with_file|with_fileglob|with_filetree|with_first_found)["']?\s*"""
    r"""(?::\s*(?:-\s+)?(?:"([^"\n]*)"|'([^'\n]*)'|([^\s"'][^,}\n]*))|=\s*["']?((?:\{\{.*?\}\}|[^\s"'])+))"""
)
PATTERN = re.compile(r"""^\s*-\s+["']?([^"'\n:]*[*?][^"'\n:]*)""", re.MULTILINE)  # in a list, as for with_fileglob
# The arguments of lookups that read files.
LOOKUP = re.compile(
    r"""\b(?:lookup|query|q)\(\s*["'](?:[\w.]+\.)?(?:file|fileglob|template|unvault|first_found|ini|csvfile)["']\s*,"""
    r"""\s*(?:(["'])([^"'\n]*)\1\s*[,)])?"""
)
PATH = re.compile(r"~?[\w.@+-]*(?:/[\w.@+-]+)+")  # any other word that can be the path of a file
ROLE_PATH = re.compile(r"\{\{\s*role_path\s*\}\}")


def paths_outside(file: Path, text: str, playbook: Path) -> Iterator[Path | None]:
    """Yield each path that a playbook's file mentions, if it exists; None for a path that cannot be known."""
    text = PLAYBOOK_DIR.sub(lambda _: str(playbook.parent), text)
    text = ROLE_PATH.sub(lambda _: str(file.parent.parent), text)
    names = [match[2] for match in LOOKUP.finditer(text)]
    if file.suffix in (".yml", ".yaml"):
        names += [next(filter(None, match.groups()), "") for match in SOURCE.finditer(text)]
        yield from (
            path for name in set(PATH.findall(text)) for path in places(name, file, playbook) if is_file(path)
        )
        names += PATTERN.findall(text)
    for name in dict.fromkeys(names):
        if (path := known_part(name or "")) is None:
            yield None
        else:
            yield from (each for each in places(path, file, playbook) if is_file(each) or is_directory(each))


def known_part(name: str) -> str | None:
    """Return the constant part of a path: all of it, or the directory before its first template or wildcard.

    Return None if not even a directory is known.
    """
    known = re.split(r"\{[{%]|[*?\[]", name)[0]
    if known == name:
        return name.split(" #")[0].strip() or None
    folder = known.rpartition("/")[0]
    is_unknown = name.startswith("{") or ".." in name or (known.startswith("/") and not folder)
    return None if is_unknown else folder


def places(name: str, file: Path, playbook: Path) -> Iterator[Path]:
    """Yield the paths outside the playbook's directory that a name can mean."""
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
    """Return whether this file exists, as far as this user can see."""
    try:
        return path.is_file()
    except OSError:
        return False


def is_directory(path: Path) -> bool:
    """Return whether this directory exists, as far as this user can see."""
    try:
        return path.is_dir()
    except OSError:
        return False
