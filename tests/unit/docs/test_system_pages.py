"""Each system's page has the common outline, and its picture is what `cluster graph` draws.

`UPDATE_GOLDEN=1 pytest tests/unit/docs/test_system_pages.py` draws the pictures again.
"""

import os
import re
from pathlib import Path

import pytest

from cluster_cli.commands.main import main
from cluster_cli.topology.templates import render_template
from tests.paths import ROOT
from tests.runner.coverage import read_coverage
from tests.unit.docs.examples import examples_of
from tests.unit.docs.pages import DOCS, prose

OUTLINE = ["First use", "Failures", "Changes", "Limits"]
# The pictures of these pages show their first example.
WITH_TOPOLOGY = ["your-site", "balancers", "databases", "caches", "shares", "coordination", "monitoring", "logs"]
# These pictures show a template, under the name that its page gives the cluster.
TEMPLATES = {
    "ceph": "store",
    "drbd": "shop",
    "hadoop": "lake",
    "kubernetes": "kube",
    "log-search": "shop",
    "lvs": "shop",
    "pacemaker": "failover",
    "san": "store",
    "slurm": "hpc",
    "spark": "jobs",
    "zabbix": "watch",
}
SYSTEMS = [*WITH_TOPOLOGY, *(name for name in TEMPLATES if name != "log-search"), "fencing"]


def page_of(name: str) -> Path:
    return DOCS / "how-to" / f"{name}.md"


@pytest.mark.parametrize("system", SYSTEMS)
def test_the_page_has_the_outline(system: str) -> None:
    """A system's own sections stand between the first and the last heading of the outline."""
    headings = re.findall(r"^## (.*)$", prose(page_of(system)), re.MULTILINE)
    assert [heading for heading in headings if heading in OUTLINE] == OUTLINE
    assert (headings[0], headings[-1]) == (OUTLINE[0], OUTLINE[-1])
    introduction, first_use, *_ = page_of(system).read_text().split("\n## ")
    assert re.search(r"!\[.+\]\(\.\./pictures/\S+\.svg\)\n\n```yaml\n", introduction), "a picture, then a topology"
    assert "\ncluster up " in first_use


@pytest.mark.parametrize("name", sorted({*SYSTEMS, *(entry.page for entry in read_coverage().values())}))
def test_the_page_links_once_to_what_was_tested(name: str) -> None:
    assert page_of(name).read_text().count("(../reference/supported.md") == 1


def topology_of(picture: str) -> str:
    if picture in TEMPLATES:
        return render_template(picture, TEMPLATES[picture])
    if picture in WITH_TOPOLOGY:
        return examples_of(page_of(picture))[0].text
    return (ROOT / "inventories" / picture / "topology.yml").read_text()


@pytest.mark.parametrize("picture", ["lab", *WITH_TOPOLOGY, *TEMPLATES])
def test_the_picture_is_up_to_date(picture: str, tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(topology_of(picture))
    (tmp_path / "site").mkdir()  # the reader of your-site.md creates it
    drawn, stored = tmp_path / "drawn.svg", DOCS / "pictures" / f"{picture}.svg"
    with pytest.raises(SystemExit):
        main(["graph", str(tmp_path), "-f", "svg", "-w", str(drawn)])
    if os.environ.get("UPDATE_GOLDEN"):
        stored.write_text(drawn.read_text())
    assert stored.read_text() == drawn.read_text(), (
        "run: UPDATE_GOLDEN=1 pytest tests/unit/docs/test_system_pages.py"
    )
