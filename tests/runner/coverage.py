"""Write the section of the page of what is supported that says what the tests use, from coverage.yml."""

from pathlib import Path

from pydantic import BaseModel, ConfigDict
from ruamel.yaml import YAML

HEAD = """
## What the tests use

Some software and hardware is replaced by a simulator or a stand-in. The other tables show whether the tests have
passed.

| Subject | The tests use | No test covers |
|---|---|---|
"""


class Coverage(BaseModel):
    """An entry of coverage.yml."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    page: str
    uses: str
    lacks: tuple[str, ...]


def read_coverage() -> dict[str, Coverage]:
    entries = YAML(typ="safe").load(Path(__file__).with_suffix(".yml"))
    return {subject: Coverage.model_validate(entry) for subject, entry in entries.items()}


def coverage_section() -> str:
    return HEAD + "".join(
        f"| [{subject}](../how-to/{entry.page}.md) | {entry.uses} | {'; '.join(entry.lacks)} |\n"
        for subject, entry in read_coverage().items()
    )
