"""In a copy of MariaDB's data, transactions that were prepared but not committed are rolled back."""

import subprocess

import pytest

from cluster_node.mariadb import rollback


@pytest.mark.parametrize(
    ("code", "log", "error"),
    [
        (0, "[Note] Crash recovery finished.", ""),
        (1, "[Note] Please restart without --tc-heuristic-recover\n[ERROR] Aborting", ""),
        (1, "[ERROR] InnoDB failed.", "[ERROR] InnoDB failed."),
    ],
    ids=["10.11", "11.8", "fails"],
)
def test_a_successful_rollback_is_recognised_with_exit_code_0_or_1(
    monkeypatch: pytest.MonkeyPatch, code: int, log: str, error: str
) -> None:
    """MariaDB 11.8 exits with code 1 even after a successful rollback."""
    monkeypatch.setattr(subprocess, "run", lambda args, **_: subprocess.CompletedProcess(args, code, "", log))
    assert rollback.roll_back("/copy") == error
