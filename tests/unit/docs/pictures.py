"""Draw the documentation's pictures of topologies with `cluster graph`. `make docs` runs this module."""

from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from cluster_cli.commands.main import main
from cluster_cli.topology.templates import render_template
from tests.paths import ROOT
from tests.unit.docs.examples import examples_of
from tests.unit.docs.pages import DOCS, how_to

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
PICTURES = {name: DOCS / "pictures" / f"{name}.svg" for name in ("lab", *WITH_TOPOLOGY, *TEMPLATES)}


def topology_of(picture: str) -> str:
    if picture in TEMPLATES:
        return render_template(picture, TEMPLATES[picture])
    if picture in WITH_TOPOLOGY:
        return examples_of(how_to(picture))[0].text
    return (ROOT / "inventories" / picture / "topology.yml").read_text()


def draw(picture: str) -> str:
    """Return a picture as SVG."""
    with TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "topology.yml").write_text(topology_of(picture))
        (folder / "site").mkdir()  # the reader of your-site.md creates it
        with suppress(SystemExit):
            main(["graph", name, "-f", "svg", "-w", str(folder / "drawn.svg")])
        return (folder / "drawn.svg").read_text()


if __name__ == "__main__":
    for picture, path in PICTURES.items():
        path.write_text(draw(picture))
