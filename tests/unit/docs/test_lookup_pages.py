"""The pages of examples, ports, sizes and terms agree with the code."""

import re

from cluster_cli.topology.runners import RECEPTOR_PORT
from cluster_cli.topology.templates import template_names
from tests.paths import ROOT
from tests.unit.docs import ports
from tests.unit.docs.pages import DOCS


def found(pattern: str, page: str) -> list[str]:
    return re.findall(pattern, (DOCS / "reference" / page).read_text(), re.MULTILINE)


def test_every_example_is_listed() -> None:
    examples = [path.parent.name for path in ROOT.glob("inventories/*/topology.yml")]
    assert sorted(found(r"^\| \[(\S+)\]\(\.\./\.\./inventories/\1/", "examples.md")) == sorted(examples)


def test_every_template_is_listed() -> None:
    assert sorted(found(r"^\| `(\S+)` \|", "examples.md")) == template_names()


def test_the_page_of_ports_is_up_to_date() -> None:
    assert ports.PAGE.read_text() == ports.page(), "run: make docs"
    assert f"port {RECEPTOR_PORT}." in ports.HEAD


def test_the_sizes_are_the_defaults() -> None:
    sizes = set(found(r"\| `(\S+)` \| `(\S+)` \|$", "sizing.md"))
    assert sizes
    assert sizes - set(found(r"^\| `(\S+)` \| [^|]+ \| `(\S+)` \|", "topology.md")) == set()


def test_the_glossary_is_in_alphabetical_order() -> None:
    terms = found(r"^\| ([^|]+) \|", "glossary.md")[1:]
    assert terms == sorted(terms, key=str.lower)
