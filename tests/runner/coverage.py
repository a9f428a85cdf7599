"""Write the section of the page of what is supported that says what the tests use, from coverage.yml."""

from collections.abc import Container
from pathlib import Path

from pydantic import BaseModel, ConfigDict
from ruamel.yaml import YAML

HEAD = """
## What the tests use

Some software and hardware is replaced by a simulator or a stand-in. The other tables show whether the tests have
passed. Try what the last two columns name before you rely on it.

| Subject | The tests use | No test covers | Has a test that has not yet passed |
|---|---|---|---|
"""


class Coverage(BaseModel):
    """An entry of coverage.yml."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    page: str
    uses: str
    lacks: tuple[str, ...]
    awaits: dict[str, str] = {}


def read_coverage() -> dict[str, Coverage]:
    entries = YAML(typ="safe").load(Path(__file__).with_suffix(".yml"))
    return {subject: Coverage.model_validate(entry) for subject, entry in entries.items()}


def coverage_row(subject: str, entry: Coverage, passed: Container[str]) -> str:
    awaited = "; ".join(f"{what} (`{group}`)" for group, what in entry.awaits.items() if group not in passed)
    return f"| [{subject}](../how-to/{entry.page}.md) | {entry.uses} | {'; '.join(entry.lacks)} | {awaited} |\n"


def coverage_section(passed: Container[str]) -> str:
    """Return the section, given the names of the groups that have ever passed."""
    return HEAD + "".join(coverage_row(subject, entry, passed) for subject, entry in read_coverage().items())
