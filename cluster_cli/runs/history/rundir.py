"""Manage run directories. Each has the path `<state>/runs/<UTC time>-<verb>-<6 hex digits>/` and mode 0700."""

import json
import re
import secrets
import shutil
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

TIMESTAMP_FORMAT = "%Y%m%dT%H%M%SZ"
_VERB = re.compile(r"[a-z][a-z0-9-]*")
# The verb can contain a space if an earlier version of `cluster` created the directory.
_NAME = re.compile(r"(?P<stamp>\d{8}T\d{6}Z)-(?P<verb>[a-z][a-z0-9 -]*)-(?P<hex>[0-9a-f]{6})")


@dataclass(frozen=True, order=True)
class RunDir:
    """The directory of a run. Instances sort oldest first, because each name begins with the time."""

    path: Path

    @property
    def name(self) -> str:
        """The name of the run, as shown to users and in `RunStarted.run`."""
        return self.path.name

    @property
    def verb(self) -> str:
        """The command that started the run."""
        return _NAME.fullmatch(self.name)["verb"]  # type: ignore[index]  # the name always matches

    @property
    def started(self) -> datetime:
        """When the run started (UTC, whole seconds)."""
        return datetime.strptime(self.name.split("-", 1)[0], TIMESTAMP_FORMAT).replace(tzinfo=UTC)

    @property
    def journal(self) -> Path:
        """The path of the run's journal."""
        return self.path / "journal.jsonl"

    def facts(self) -> dict[str, Any]:
        """Return the content of `run.json`, or {} if the file is missing or incomplete."""
        try:
            facts = json.loads((self.path / "run.json").read_text(encoding="utf-8"))
        except (OSError, ValueError):
            return {}
        return facts if isinstance(facts, dict) else {}


def new_name(verb: str, now: datetime | None = None) -> str:
    """Return a name for a new run. Raises ValueError for an invalid verb."""
    if not _VERB.fullmatch(verb):
        raise ValueError(f"not a verb: {verb!r}")
    stamp = (now or datetime.now(UTC)).astimezone(UTC).strftime(TIMESTAMP_FORMAT)
    return f"{stamp}-{verb}-{secrets.token_hex(3)}"


def create(state: Path, verb: str, now: datetime | None = None) -> RunDir:
    """Create the directory of a new run in the state directory."""
    runs = state / "runs"
    runs.mkdir(mode=0o700, parents=True, exist_ok=True)
    run = RunDir(runs / new_name(verb, now))
    run.path.mkdir(mode=0o700)
    run.path.chmod(0o700)
    return run


def newest_first(state: Path) -> list[RunDir]:
    """Return all runs in the state directory. Other files are ignored."""
    runs = state / "runs"
    if not runs.is_dir():
        return []
    folders = (p for p in runs.iterdir() if _NAME.fullmatch(p.name) and p.is_dir() and not p.is_symlink())
    return sorted(map(RunDir, folders), reverse=True)


def latest(state: Path, verb: str | None = None) -> RunDir | None:
    """Return the latest run, or the latest run of the command `verb`. Return None if there is no such run."""
    return next((run for run in newest_first(state) if verb in (None, run.verb)), None)


def expired_runs(state: Path, *, days: int, keep: int, now: datetime | None = None) -> list[RunDir]:
    """Return the runs that are older than `days`, except that the latest `keep` runs are never returned."""
    cutoff = (now or datetime.now(UTC)) - timedelta(days=days)
    return [run for run in newest_first(state)[max(keep, 0) :] if run.started < cutoff]


def remove(runs: Iterable[RunDir]) -> None:
    """Delete the directories of runs."""
    for run in runs:
        shutil.rmtree(run.path, ignore_errors=True)
