"""Make a site's directory follow the user's files. Usage: pages compare|apply SITE WANTED [ARCHIVE].

WANTED is JSON with the SHA-256 digest of each file, or `null` for a site without files. `compare` prints which
files are to be written and removed. `apply` does that, and takes the new files from a tar archive.

A record lists the copies, so that other files in the directory stay. A file is deleted only if it is as it was
copied. Otherwise it is moved to RECORDS/SITE.removed.
"""

import hashlib
import json
import os
import shutil
import stat
import sys
import tarfile
import tempfile
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import IO

from cluster_node.base.files import read_json, write_atomically
from cluster_node.web.existing import RECORDS, unrecorded_copies

PAGES = "/srv/www"
Digests = Mapping[str, str]


def digest(path: Path) -> str:
    """Return the digest of a regular file, the target of a link, and "" for anything else."""
    if path.is_symlink():
        return f"-> {os.readlink(path)}"
    if not path.is_file():
        return ""
    hasher = hashlib.sha256()
    with path.open("rb") as file:
        while chunk := file.read(1 << 20):
            hasher.update(chunk)
    return hasher.hexdigest()


class Site:
    """The directory of a site, and the record of the copies in it."""

    def __init__(self, name: str, wanted: Digests | None) -> None:
        self.root, self.record = Path(PAGES, name), Path(RECORDS, f"{name}.json")
        self.aside, self.wanted = Path(RECORDS, f"{name}.removed"), wanted or {}
        found = unrecorded_copies(name, str(self.root)) if wanted is not None else []
        self.copies: Digests = read_json(self.record) if self.record.exists() else dict.fromkeys(found, "unknown")

    def is_current(self, name: str) -> bool:
        """Return whether a file has the wanted content, owner and mode."""
        if digest(path := self.root / name) != self.wanted[name]:
            return False
        status = path.lstat()
        return path.is_symlink() or (status.st_uid, status.st_gid, stat.S_IMODE(status.st_mode)) == (0, 0, 0o644)

    def obsolete(self) -> list[str]:
        """Return the copies that are still there, and no longer wanted."""
        return sorted(name for name in self.copies.keys() - self.wanted.keys() if digest(self.root / name))

    def compare(self) -> dict[str, object]:
        """Return the files to write and to remove, and whether the record is up to date."""
        return {
            "write": [name for name in self.wanted if not self.is_current(name)],
            "remove": self.obsolete(),
            "recorded": self.record.exists() and self.copies == self.wanted,
        }

    def apply(self, archive: str = "") -> None:
        """Write the new files, and then remove the old ones, to which a page may have referred until now."""
        self.save({**self.wanted, **self.copies})  # an interrupted run must not forget a copy
        folders = {str(parent) for name in self.wanted for parent in Path(name).parents}
        for name in self.obsolete():  # a file gives way to a directory of its name, and the reverse
            if name in folders or any(str(parent) in self.wanted for parent in Path(name).parents):
                self.remove(name)
        if archive:
            with tarfile.open(archive) as files:
                for member in files:
                    if member.issym():
                        self.link(self.root / member.name, member.linkname)
                    elif content := files.extractfile(member):
                        self.write(self.root / member.name, content)
        for name in self.obsolete():
            self.remove(name)
        self.save(self.wanted)

    def save(self, copies: Digests) -> None:
        """Replace the record."""
        os.makedirs(RECORDS, mode=0o700, exist_ok=True)
        write_atomically(self.record, json.dumps(copies), 0o600)

    def write(self, path: Path, content: IO[bytes]) -> None:
        """Replace a file atomically. The temporary file is hidden, so it is not served."""
        path.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile(dir=path.parent, prefix=".cluster-", delete=False) as file:
            shutil.copyfileobj(content, file)
            os.fchown(file.fileno(), 0, 0)
            os.fchmod(file.fileno(), 0o644)
        os.replace(file.name, path)

    def link(self, path: Path, target: str) -> None:
        """Replace a file with a link."""
        path.parent.mkdir(parents=True, exist_ok=True)
        path.unlink(missing_ok=True)
        path.symlink_to(target)

    def remove(self, name: str) -> None:
        """Take a file offline, and delete the directories of root that this empties."""
        if digest(path := self.root / name) == self.copies[name]:
            path.unlink()
        else:
            (self.aside / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.move(path, self.aside / name)
        with suppress(OSError):
            while (path := path.parent) != self.root and path.stat().st_uid == 0:
                path.rmdir()


def main() -> None:
    """Execute the step that the command line names."""
    step, name, wanted, *archive = sys.argv[1:]
    site = Site(name, json.loads(wanted))
    try:
        if step == "apply":
            site.apply(*archive)
        else:
            print(json.dumps(site.compare()))
    except OSError as error:
        sys.exit(f"the files of {name} cannot be updated: {error}")
