"""The outcome of a backup job is read from its journal."""

import json

from cluster_cli.control.backup_nodes import job_outcome


def test_a_result_that_the_journal_split_is_joined() -> None:
    result = {"verb": "full", "gone": [f"main-{number}-binlogs" for number in range(5000)]}
    text = json.dumps(result)
    journal = ["Starting", text[:49152], text[49152:98304], text[98304:], "Finished"]
    assert job_outcome("\n".join(journal), failed=False)["result"] == result


def test_the_error_of_a_failed_job_is_reported() -> None:
    journal = '{"verb": "full"}\nerror: db1: no space\nFailed to start'
    assert job_outcome(journal, failed=True) == {"ok": False, "why": "db1: no space", "result": None}


def test_a_job_that_did_not_start_reports_only_its_reason() -> None:
    reason = "not started: another process holds the lock copy-main"
    journal = ['{"verb": "full"}', "Starting", reason, "Deactivated successfully.", "Finished"]
    assert job_outcome("\n".join(journal), failed=False) == {"ok": False, "why": reason, "result": None}
