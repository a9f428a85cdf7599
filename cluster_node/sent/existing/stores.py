"""Print those of the paths in the arguments that hold something: files, and directories that are not empty."""

import json
import sys
from pathlib import Path


def has_content(path: Path) -> bool:
    """Return whether a path is a file, or a directory with more than a new file system has."""
    return path.is_file() or (path.is_dir() and any(item.name != "lost+found" for item in path.iterdir()))


if __name__ == "__main__":
    print(json.dumps([name for name in sys.argv[1:] if has_content(Path(name))]))
