"""Give a secret to a program or library that insists on a file, without writing it to a disk."""

import ctypes
import os
from collections.abc import Iterator
from contextlib import contextmanager

MFD_CLOEXEC = 1  # memfd_create(2)


@contextmanager
def memory_file(content: bytes) -> Iterator[int]:
    """Yield the descriptor of a file that exists only in memory. Child processes do not inherit it by default."""
    # Portable builds of Python, such as conda's, lack `os.memfd_create`.
    descriptor: int = ctypes.CDLL(None, use_errno=True).memfd_create(b"cluster", MFD_CLOEXEC)
    if descriptor < 0:
        raise OSError(number := ctypes.get_errno(), os.strerror(number))
    with os.fdopen(descriptor, "wb") as file:
        file.write(content)
        file.flush()
        yield descriptor
