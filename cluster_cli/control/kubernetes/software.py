"""Fetch the programs and images of Kubernetes that a bundle holds."""

from collections.abc import Iterator
from pathlib import Path

from cluster_cli.base.caller import tell
from cluster_cli.base.downloads import local_copy
from cluster_cli.contract.software import Archive
from cluster_cli.control.kubernetes import sources
from cluster_cli.control.kubernetes.lab_software import ensure_software
from cluster_cli.services.kubernetes.service import HELM


def cached_files(archive: Archive, architecture: str) -> Iterator[Path]:
    """Yield the files of a lab's own build, or the downloads with their checksums."""
    if not archive.source:
        folder = ensure_software(archive.version, tell)
        others = [path for path in folder.glob("v*") if path.name != f"v{archive.version}"]
        yield from (it for it in sorted(folder.rglob("*")) if it.is_file() and not {*others} & {*it.parents})
        return
    accepted, is_helm = archive.checksum.split(), archive.version == HELM
    for url in [archive.source] if is_helm else sources.locations(archive.source, archive.version, architecture):
        yield sources.checked_copy(url, accepted)
        yield from () if accepted else [local_copy(f"{url}.sha256", sources.HINT)]
