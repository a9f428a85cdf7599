"""Read and write whole files."""

import json
import os
from typing import Any


def read_json(path: str | os.PathLike[str]) -> Any:
    """Return the content of a JSON file."""
    with open(path, encoding="utf-8") as file:
        return json.load(file)


def write_atomically(path: str | os.PathLike[str], text: str, mode: int = 0o644, *, durable: bool = True) -> None:
    """Replace a file atomically, so that no reader sees it half written.

    Args:
        mode: The permissions of the new file. The umask does not apply.
        durable: Whether to flush the content to disk, so that it survives a crash.
    """
    temp_path = f"{path}.new"
    with open(temp_path, "w", encoding="utf-8") as file:
        os.fchmod(file.fileno(), mode)
        file.write(text)
        if durable:
            file.flush()
            os.fsync(file.fileno())
    os.replace(temp_path, path)
