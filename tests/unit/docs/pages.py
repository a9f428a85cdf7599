"""Find the pages of the documentation, and their parts."""

import re
from collections.abc import Iterator
from pathlib import Path

from tests.paths import ROOT

DOCS = ROOT / "docs"
TOP = [ROOT / name for name in ("README.md", "CONTRIBUTING.md", "CHANGELOG.md")]
PAGES = [*TOP, *sorted(DOCS.rglob("*.md"))]
READMES = [
    path for folder in ("inventories", "roles", "tests") for path in sorted(ROOT.glob(f"{folder}/**/README.md"))
]
ALL_PAGES = [*PAGES, *READMES]

FENCE = re.compile(r"^ *```(\w*)\n(.*?)^ *```", re.MULTILINE | re.DOTALL)


def how_to(name: str) -> Path:
    return DOCS / "how-to" / f"{name}.md"


def relative_name(path: Path) -> str:
    return str(path.relative_to(ROOT))


def blocks(path: Path, *languages: str) -> Iterator[str]:
    """Return the fenced blocks of a page in these languages, or all blocks if no language is given."""
    for language, text in FENCE.findall(path.read_text(encoding="utf-8")):
        if not languages or language in languages:
            yield text


def prose(path: Path) -> str:
    """Return a page without its fenced blocks."""
    return FENCE.sub("", path.read_text(encoding="utf-8"))


def slug(heading: str) -> str:
    """Return the anchor of a heading, as GitHub creates it."""
    return re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", "-")
