"""Run the restore test ("proof") of a file set. For a snapshot, that starts a temporary server on it."""

import json
from typing import Any

from cluster_node.backup import file_copies, file_proof, file_sets, results
from cluster_node.backup.backup import Backup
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


def fetch_and_test(
    settings: Settings, file_set: FileSet, repository: Repository, *, full: bool = False
) -> dict[str, Any]:
    """Back up a file set. If the file set is a service's snapshot, also run a restore test.

    The test runs immediately, because entries in the snapshot can expire.
    """
    result = file_sets.fetch(settings, file_set, repository, full=full)
    return (
        {**result, "proof": run_restore_test(settings, file_set, repository)}
        if file_sets.is_snapshot(file_set)
        else result
    )


def run_restore_test(settings: Settings, file_set: FileSet, repository: Repository) -> dict[str, Any]:
    """Run a restore test of the last copies. Store and return the result, or raise RestoreTestError."""
    name = file_set["name"]
    with hold_lock(f"prove-{name}", wait=False):
        stopwatch, counts = Stopwatch(), dict[str, Any]()
        backups, _ = repository.snapshots()
        copies = file_sets.last_copies(backups, file_set)
        for copy in copies:
            try:
                report = test_copy(settings, file_set, repository, file_copies.chain(backups, copy))
            except RefusedError as error:
                file_copies.forget_versions(file_sets.list_copies(backups, name))
                raise RestoreTestError(f"the restore test of {copy.id} failed: {error}") from error
            counts = {key: counts[key] + value if key in counts else value for key, value in report.items()}
        stopwatch.finish("compare")
        result = {
            "at": stopwatch.start_time, "id": copies[-1].id, "chain": [copy.id for copy in copies], **counts,
            "seconds": stopwatch.total(), "stages": stopwatch.stages,
        }  # fmt: skip
        repository.mark_proven([copy for copy in copies if not copy.proven])
        results.update(name, "proof", good=result, bad=None)
        return result


def test_copy(
    settings: Settings, file_set: FileSet, repository: Repository, chain: list[Backup]
) -> dict[str, int]:
    """Test the last copy of a chain, and return the counts. Raises RefusedError."""
    with temporary_folder(f"{file_set['name']}-proof") as folder:
        if file_sets.is_snapshot(file_set):
            size = unpack(repository, chain[-1], [*UNPACK_COMMAND, folder])
            return {**json.loads(snapshots.run(file_set["program"], "prove", folder)), "bytes": size}
        counts = file_proof.test(settings, file_set, repository, chain, folder)
        return {**counts, "bytes": sum(copy.bytes for copy in chain)}
