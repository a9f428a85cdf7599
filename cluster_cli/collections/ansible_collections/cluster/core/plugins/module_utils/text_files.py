"""Read text files, and replace them atomically."""

import os


def read(path: str) -> str:
    """Return the text of a file, or an empty string if it does not exist."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as handle:
            return handle.read()
    except FileNotFoundError:
        return ""


def write(path: str, text: str, mode: int = 0o600) -> None:
    """Replace a file atomically, and write it to disk before returning."""
    temp_path = path + ".new"
    with open(temp_path, "w", encoding="utf-8", errors="surrogateescape") as handle:
        os.fchmod(handle.fileno(), mode)
        handle.write(text)
        handle.flush()
        os.fsync(handle.fileno())
    os.rename(temp_path, path)
