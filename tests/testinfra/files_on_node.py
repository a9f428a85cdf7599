"""Print the content and the permissions of files as JSON. This program runs once on each node, for all files."""

import grp
import json
import pwd
import sys
from collections.abc import Callable
from pathlib import Path


def main(request: dict[str, list[str]]) -> None:
    """Print {"content": {path: text}, "access": {path: "MODE OWNER GROUP PATH"}}, with null for missing files."""
    contents = {path: try_read(read_content, path) for path in request["content"]}
    print(
        json.dumps(
            {"content": contents, "access": {path: try_read(read_access, path) for path in request["access"]}}
        )
    )


def try_read(reader: Callable[[Path], str], path: str) -> str | None:
    """Return the result of `reader` for a file, or None if the file cannot be read."""
    try:
        return reader(Path(path))
    except OSError:
        return None


def read_content(path: Path) -> str:
    """Return the content of a file."""
    return path.read_text(errors="replace")


def read_access(path: Path) -> str:
    """Return a line with the mode, owner, group and path of a file."""
    info = path.stat()
    names = pwd.getpwuid(info.st_uid).pw_name, grp.getgrgid(info.st_gid).gr_name
    return f"{info.st_mode & 0o7777:o} {' '.join(names)} {path}\n"


main(json.loads(sys.argv[1]))
