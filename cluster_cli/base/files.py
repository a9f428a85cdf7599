"""Write files on the control machine atomically, or so that only their owner can read them."""

import os
import tempfile
from pathlib import Path
from typing import Literal, TextIO


def replace(path: Path, content: bytes) -> None:
    """Replace a file atomically, with mode 0600. A power failure leaves either the old or the new content."""
    temporary = write_temporary(path, content)
    try:
        temporary.replace(path)
    except BaseException:
        temporary.unlink(missing_ok=True)
        raise
    sync_directory(path.parent)


def write_temporary(path: Path, content: bytes) -> Path:
    """Write a temporary file (mode 0600) next to `path`, flush it to disk, and return the temporary path."""
    handle, name = tempfile.mkstemp(dir=path.parent, prefix=f".{path.name}.")
    try:
        with os.fdopen(handle, "wb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
    except BaseException:
        Path(name).unlink(missing_ok=True)
        raise
    return Path(name)


def sync_directory(directory: Path) -> None:
    """Flush the entries of a directory to disk."""
    handle = os.open(directory, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


def write_private(path: Path, text: str) -> None:
    """Write a file that only its owner can read."""
    with open_private(path) as target:
        target.write(text)


def open_private(path: Path, mode: Literal["w", "a"] = "w") -> TextIO:
    """Open a file for writing ("w") or appending ("a"). Set its mode to 0600, even if the file already exists."""
    handle = os.open(path, os.O_WRONLY | os.O_CREAT | (os.O_TRUNC if mode == "w" else os.O_APPEND), 0o600)
    os.fchmod(handle, 0o600)
    return os.fdopen(handle, mode)
