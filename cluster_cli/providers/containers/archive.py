"""Build small tar archives, which the container engine unpacks in a node."""

import io
import tarfile
import time
from collections.abc import Mapping


def tar_archive(files: Mapping[str, str], links: Mapping[str, str]) -> str:
    """Return a tar archive as a string. Its files belong to root. All paths and contents must be ASCII.

    Args:
        files: Maps the absolute path of each file to the file's content.
        links: Maps the absolute path of each symbolic link to the link's target.
    """
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        for path in (*files, *links):
            entry, content = tarfile.TarInfo(path.lstrip("/")), files.get(path, "").encode("ascii")
            entry.size, entry.mtime = len(content), int(time.time())
            if path in links:
                entry.type, entry.linkname = tarfile.SYMTYPE, links[path]
            tar.addfile(entry, io.BytesIO(content))
    return buffer.getvalue().decode("ascii")
