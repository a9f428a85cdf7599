"""Carry the archives of roles from the cache of one control machine into the cache of another."""

import shutil
from pathlib import Path

from cluster_cli.base.bundle_file import Bundle
from cluster_cli.base.paths import cache_dir, private_directory
from cluster_cli.contract.software import Archive
from cluster_cli.control.archives import cached_files

FOLDER = "archives"


def collect_archive(archive: Archive, architecture: str, root: Path) -> str:
    """Fetch an archive as its role does, and copy it below `root`. Return the name of its first file there."""
    members = {path: Path(FOLDER, path.relative_to(cache_dir())) for path in cached_files(archive, architecture)}
    for cached, member in members.items():
        (root / member).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(cached, root / member)
    return next(iter(members.values())).as_posix()


def fill_cache(bundle: Bundle) -> None:
    """Put the archives where the roles look before they fetch anything. The roles check the files."""
    for member in (Path(name) for name in bundle.checksums if name.startswith(f"{FOLDER}/")):
        if not (target := cache_dir() / member.relative_to(FOLDER)).exists():
            private_directory(target.parent)
            bundle.extract(member.as_posix(), target)
