"""Carry the archives of roles from the cache of one control machine into the cache of another."""

import shutil
from pathlib import Path

from cluster_cli.base.bundle_file import Bundle
from cluster_cli.base.paths import cache_dir, private_directory
from cluster_cli.contract.software import Archive
from cluster_cli.control.archives import fetch

FOLDER = "archives"


def collect_archive(archive: Archive, root: Path) -> str:
    """Fetch an archive as its role does. Return its name below `root`."""
    cached = fetch(archive)
    member = Path(FOLDER, cached.relative_to(cache_dir()))
    (root / member).parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(cached, root / member)
    return member.as_posix()


def fill_cache(bundle: Bundle, archive: Archive) -> None:
    """Put an archive where its role looks before it fetches anything. The role checks the file."""
    member = bundle.contents["archives"][archive.key]
    target = cache_dir() / Path(member).relative_to(FOLDER)
    if member in bundle.checksums and not target.exists():
        private_directory(target.parent)
        bundle.extract(member, target)
