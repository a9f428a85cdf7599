"""The record of which group last passed on which commit. Only the runner writes it."""

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from datetime import date
from pathlib import Path

from tests.paths import ROOT
from tests.runner.files import git
from tests.runner.process import Outcome

RECORD = ROOT / "tests/runner/passed.json"


@dataclass(frozen=True)
class Pass:
    """A run in which a group passed.

    Attributes:
        files: The fingerprint of the group's own files.
        flaky: Whether the group passed only at the second try.
        failed_on: The commit on which the group has failed since; empty if it has not.
    """

    commit: str
    date: str
    files: str
    seconds: int
    flaky: bool = False
    failed_on: str = ""


Record = dict[str, Pass]  # by the name of the group


def read_record(path: Path = RECORD) -> Record:
    entries = json.loads(path.read_text()) if path.exists() else {}
    return {name: Pass(**entry) for name, entry in entries.items()}


def write_record(record: Mapping[str, Pass], path: Path = RECORD) -> None:
    """Write a record with one line for each group, so that git can merge two records."""
    lines = [f"{json.dumps(name)}: {json.dumps(asdict(entry))}" for name, entry in sorted(record.items())]
    draft = path.with_suffix(".new")
    draft.write_text("{\n" + ",\n".join(lines) + "\n}\n")
    draft.replace(path)


def differs_from(commit: str) -> bool:
    """Return whether the checkout differs from a commit in more than the record and the docs."""
    paths = ("--", ".", f":!{RECORD.relative_to(ROOT)}", ":!*.md", ":!docs")
    return bool(git("diff", "--name-only", commit, *paths) or git("ls-files", "-o", "--exclude-standard", *paths))


def updated(entry: Pass | None, outcome: Outcome, commit: str, files: str) -> Pass | None:
    """Return a group's entry after a run."""
    if outcome.verdict in ("passed", "flaky"):
        return Pass(commit, date.today().isoformat(), files, outcome.seconds, outcome.verdict == "flaky")
    return replace(entry, failed_on=commit) if entry and outcome.verdict == "failed" else entry
