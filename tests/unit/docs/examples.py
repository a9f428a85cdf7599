"""Find the YAML examples of the documentation."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from textwrap import dedent
from typing import Any

from ruamel.yaml import YAML

from tests.unit.docs.pages import FENCE, relative_name, slug


@dataclass(frozen=True)
class Example:
    """A block of YAML. `section` is the anchor of the heading above it, and empty below the page's title."""

    page: Path
    section: str
    text: str

    @property
    def document(self) -> Any:
        """The content. Raises YAMLError, also for a repeated key."""
        return YAML(typ="safe").load(self.text)

    @property
    def keys(self) -> set[str]:
        """The top-level keys of a map, or those of all maps in a list."""
        document = self.document
        entries = document if isinstance(document, list) else [document]
        return {key for entry in entries if isinstance(entry, dict) for key in entry}

    def __str__(self) -> str:
        return f"{relative_name(self.page)}#{self.section}"


def examples_in(page: Path, text: str) -> Iterator[Example]:
    for block in FENCE.finditer(text):
        if block[1] in ("yaml", "yml"):
            headings = re.findall(r"^##+ (.*)$", FENCE.sub("", text[: block.start()]), re.MULTILINE)
            yield Example(page, slug(headings[-1]) if headings else "", dedent(block[2]))


@cache
def examples_of(page: Path) -> tuple[Example, ...]:
    return tuple(examples_in(page, page.read_text(encoding="utf-8")))
