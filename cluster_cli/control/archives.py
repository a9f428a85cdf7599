"""Find the archive of a role on the control machine."""

from importlib import import_module
from pathlib import Path

from cluster_cli.base.downloads import checked, local_copy
from cluster_cli.contract.software import Archive


def fetch(archive: Archive) -> Path:
    """Return the checked archive. One that is not on this machine is fetched once. Raises ClusterError."""
    own = import_module(f"{__package__}.{archive.role}.software")
    if not archive.source:
        return Path(own.default_archive(archive.version, archive.checksum))
    return checked(local_copy(archive.source, own.HINT), archive.checksum, own.HINT, archive.source)


def cached_files(archive: Archive, architecture: str) -> list[Path]:
    """Fetch an archive, and return all files in the cache that its role reads. Raises ClusterError."""
    own = import_module(f"{__package__}.{archive.role}.software")
    return list(own.cached_files(archive, architecture)) if hasattr(own, "cached_files") else [fetch(archive)]
