"""Compile the modules of installed Python programs in advance.

Most programs cannot write bytecode to their own directory. Without this step, Python would compile them at every
start. The bytecode files have the format of PEP 552 with a checked hash, so Python ignores them if the source
changes. This module also appends a digest to each bytecode file, so that it can detect a damaged or edited file
and write that file again. Python does not read the digest.
"""

import hashlib
import importlib.util
import marshal
import os
from contextlib import suppress

from ansible_collections.cluster.core.plugins.module_utils import previous_files

CHECKED_HASH = (0b11).to_bytes(4, "little")
DIGEST_BYTES = 32


def update(path: str) -> None:
    """Write the bytecode of a module, unless it is up to date. Ignore errors, because bytecode is optional."""
    with suppress(OSError):
        with open(path, "rb") as handle:
            source = handle.read()
        header = importlib.util.MAGIC_NUMBER + CHECKED_HASH + importlib.util.source_hash(source)
        target = importlib.util.cache_from_source(path)
        if not is_intact(target, header):
            content = header + marshal.dumps(compile(source, path, "exec", dont_inherit=True))
            content += hashlib.sha256(content).digest()
            info = os.stat(path)
            previous_files.replace(target, content, info.st_mode & 0o666, info.st_uid, info.st_gid)


def is_intact(path: str, header: bytes) -> bool:
    """Return whether a bytecode file has this header, and matches its digest."""
    stored = (previous_files.read(path) or [b""])[0]
    content, digest = stored[:-DIGEST_BYTES], stored[-DIGEST_BYTES:]
    return content.startswith(header) and hashlib.sha256(content).digest() == digest
