"""Run a restore test ("proof") of a service's snapshot: start a temporary server on it and compare the data."""

import json
from typing import Any

from cluster_node.backup import file_sets, results
from cluster_node.backup.repository import Repository
from cluster_node.backup.restore_steps import unpack
from cluster_node.backup.settings import FileSet, Settings, held
from cluster_node.backup.stopwatch import Stopwatch
from cluster_node.backup.temporary_folder import temporary_folder
from cluster_node.base import snapshots
from cluster_node.base.errors import RefusedError

UNPACK = ("tar", "--extract", "--no-same-owner", "--directory")


class ProofError(RefusedError):
    """A failed restore test. The backup itself was made."""


def fetch_and_prove(settings: Settings, files: FileSet, repository: Repository) -> dict[str, Any]:
    """Back up a file set. If it is a snapshot of a service, test it at once, before the keys in it expire."""
    copied = file_sets.fetch(settings, files, repository)
    return {**copied, "proof": prove(settings, files, repository)} if file_sets.is_snapshot(files) else copied


def prove(_settings: Settings, files: FileSet, repository: Repository) -> dict[str, Any]:
    """Run a restore test of the last snapshot. Store and return the result, or raise ProofError on failure."""
    name = files["name"]
    with held(f"prove-{name}", wait=False), temporary_folder(f"{name}-proof") as folder:
        stopwatch = Stopwatch()
        backups, _ = repository.snapshots()
        [copy] = file_sets.last_copies(backups, files)
        try:
            size = unpack(repository, copy, [*UNPACK, folder])
            stopwatch.finish("fetch")
            found = json.loads(snapshots.run(files["program"], "prove", folder))
            stopwatch.finish("compare")
        except RefusedError as error:
            raise ProofError(f"the restore test of {copy.id} failed: {error}") from error
        result = {
            "at": stopwatch.at, "id": copy.id, "chain": [copy.id], **found, "bytes": size,
            "seconds": stopwatch.total(), "stages": stopwatch.stages,
        }  # fmt: skip
        if not copy.proven:
            repository.mark_proven([copy])
        results.update(name, "proof", good=result, bad=None)
        return result
