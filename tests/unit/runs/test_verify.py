"""Messages of failed checks contain no secrets, not even in the JUnit file."""

import importlib
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_cli.runs.verify import redact_report, report_message, unload_tests
from cluster_cli.security.secrets.redact import Redactor

SECRET = "a-very-secret-value"


def report(**parts: object) -> SimpleNamespace:
    return SimpleNamespace(**{"outcome": "failed", "longrepr": "", "sections": [], **parts})


def test_secrets_are_removed_from_a_report() -> None:
    failed = report(
        longrepr=f"assert '{SECRET}' == 'x'",
        sections=[("Captured stdout call", f"asked with {SECRET}")],
    )
    redact_report(failed, Redactor({"db": [SECRET]}))
    assert report_message(failed) == "found [secret db]; expected x"
    assert failed.sections == [("Captured stdout call", "asked with [secret db]")]


def test_a_passed_check_can_have_a_note() -> None:
    passed = report(outcome="passed", user_properties=[("node", "db1"), ("note", "database main is fenced")])
    assert report_message(passed) == "database main is fenced"
    assert report_message(report(outcome="passed", user_properties=[("node", "db1")])) == ""


def test_a_report_without_secrets_is_unchanged() -> None:
    crash = SimpleNamespace(reprcrash=SimpleNamespace(message="assert 1 == 2"))
    failed = report(longrepr=crash)
    redact_report(failed, Redactor({"db": [SECRET]}))
    assert failed.longrepr is crash


def test_each_verification_imports_the_tests_again(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "test_with_a_mark.py").write_text("MARK = object()")
    monkeypatch.syspath_prepend(tmp_path)
    marks = []
    for _ in range(2):
        marks.append(importlib.import_module("test_with_a_mark").MARK)
        unload_tests(tmp_path)
    assert marks[0] is not marks[1]
