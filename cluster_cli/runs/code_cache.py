"""Cache compiled code in files that all processes of a user share.

This module also runs on nodes, so it uses only the standard library.
"""

from __future__ import annotations

import hashlib
import marshal
import os
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

DIGEST_BYTES = 32


class CodeCache:
    """A directory of values that `marshal` can store.

    Each file begins with the digest of its content, so a damaged file is noticed and written again. The cache is
    not used if its directory cannot be created, or if another user could write to it.
    """

    def __init__(self, folder: str) -> None:
        self.folder = Path(folder)
        self.usable = create_private_folder(self.folder)

    def get(self, key: object, compute: Callable[[], Any]) -> Any:
        """Return the stored value, or compute and store it. `repr(key)` must cover all inputs of `compute`."""
        if not self.usable:
            return compute()
        path = self.folder / hashlib.sha256(repr((sys.version, sys.flags.optimize, key)).encode()).hexdigest()
        with suppress(OSError):
            stored = path.read_bytes()
            if stored[:DIGEST_BYTES] == hashlib.sha256(stored[DIGEST_BYTES:]).digest():
                return marshal.loads(stored[DIGEST_BYTES:])
        value = compute()
        store(path, marshal.dumps(value))
        return value

    def compile(
        self, source: str | bytes, filename: str, mode: str, flags: int = 0, dont_inherit: bool = True
    ) -> Any:
        """Call the built-in `compile`, with caching. This file's `__future__` imports are not inherited."""
        del dont_inherit
        digest = hashlib.sha256(source if isinstance(source, bytes) else source.encode()).digest()
        return self.get((digest, filename, mode, flags), lambda: compile(source, filename, mode, flags, True))


def create_private_folder(folder: Path) -> bool:
    """Create a directory if it is missing. Return whether only this user has access to it."""
    try:
        folder.mkdir(mode=0o700, exist_ok=True)
        info = folder.lstat()
    except OSError:
        return False
    return info.st_uid == os.geteuid() and not info.st_mode & 0o077


def store(path: Path, content: bytes) -> None:
    """Write a file of the cache. A full or read-only disk is not an error."""
    temp_path = path.with_suffix(f".{threading.get_native_id()}")
    with suppress(OSError):
        try:
            temp_path.write_bytes(hashlib.sha256(content).digest() + content)
            temp_path.rename(path)
        finally:
            temp_path.unlink(missing_ok=True)
