"""Run a restore test ("proof"): start a temporary server on a service's snapshot, and compare the data."""

import json
from typing import Any

from cluster_node.backup import file_sets, results
from cluster_node.backup.repository import Repository
from cluster_node.backup.restore_steps import unpack
from cluster_node.backup.settings import FileSet, Settings, hold_lock
from cluster_node.backup.stopwatch import Stopwatch
from cluster_node.backup.temporary_folder import temporary_folder
from cluster_node.base import snapshots
from cluster_node.base.errors import RefusedError

UNPACK_COMMAND = ("tar", "--extract", "--no-same-owner", "--directory")


class RestoreTestError(RefusedError):
    """A restore test failed, although the backup itself succeeded."""


def fetch_and_test(settings: Settings, file_set: FileSet, repository: Repository) -> dict[str, Any]:
    """Back up a file set. If the file set is a service's snapshot, also run a restore test.

    The test runs immediately, because entries in the snapshot can expire.
    """
    result = file_sets.fetch(settings, file_set, repository)
    return (
        {**result, "proof": run_restore_test(settings, file_set, repository)}
        if file_sets.is_snapshot(file_set)
        else result
    )


def run_restore_test(_settings: Settings, file_set: FileSet, repository: Repository) -> dict[str, Any]:
    """Run a restore test of the last snapshot. Store and return the result, or raise RestoreTestError."""
    name = file_set["name"]
    with hold_lock(f"prove-{name}", wait=False), temporary_folder(f"{name}-proof") as folder:
        stopwatch = Stopwatch()
        backups, _ = repository.snapshots()
        [copy] = file_sets.last_copies(backups, file_set)
        try:
            size = unpack(repository, copy, [*UNPACK_COMMAND, folder])
            stopwatch.finish("fetch")
            report = json.loads(snapshots.run(file_set["program"], "prove", folder))
            stopwatch.finish("compare")
        except RefusedError as error:
            raise RestoreTestError(f"the restore test of {copy.id} failed: {error}") from error
        result = {
            "at": stopwatch.start_time, "id": copy.id, "chain": [copy.id], **report, "bytes": size,
            "seconds": stopwatch.total(), "stages": stopwatch.stages,
        }  # fmt: skip
        if not copy.proven:
            repository.mark_proven([copy])
        results.update(name, "proof", good=result, bad=None)
        return result
