"""Each system's page has the common outline, and its picture is what `cluster graph` draws."""

import re

import pytest

from tests.runner.coverage import read_coverage
from tests.unit.docs.pages import how_to, prose
from tests.unit.docs.pictures import PICTURES, TEMPLATES, WITH_TOPOLOGY, draw

OUTLINE = ["First use", "Failures", "Changes", "Limits"]
SYSTEMS = [*WITH_TOPOLOGY, *(name for name in TEMPLATES if name != "log-search"), "fencing"]


@pytest.mark.parametrize("system", SYSTEMS)
def test_the_page_has_the_outline(system: str) -> None:
    """A system's own sections stand between the first and the last heading of the outline."""
    headings = re.findall(r"^## (.*)$", prose(how_to(system)), re.MULTILINE)
    assert [heading for heading in headings if heading in OUTLINE] == OUTLINE
    assert (headings[0], headings[-1]) == (OUTLINE[0], OUTLINE[-1])
    introduction, first_use, *_ = how_to(system).read_text().split("\n## ")
    assert re.search(r"!\[.+\]\(\.\./pictures/\S+\.svg\)\n\n```yaml\n", introduction), "a picture, then a topology"
    assert "\ncluster up " in first_use


@pytest.mark.parametrize("name", sorted({*SYSTEMS, *(entry.page for entry in read_coverage().values())}))
def test_the_page_links_once_to_what_was_tested(name: str) -> None:
    assert how_to(name).read_text().count("(../reference/supported.md") == 1


@pytest.mark.parametrize("picture", PICTURES)
def test_the_picture_is_up_to_date(picture: str) -> None:
    assert PICTURES[picture].read_text() == draw(picture), "run: make docs"
