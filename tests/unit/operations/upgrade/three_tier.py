"""The three-tier example topology, and a function that returns its status while the given nodes are down."""

from functools import partial

from cluster_cli.render.load import parse
from tests.paths import ROOT
from tests.unit.operations.status_document import status_document

TOPOLOGY = parse((ROOT / "inventories/three-tier/topology.yml").read_text(encoding="utf-8"))
ADDRESS = "10.89.44.100"
document = partial(status_document, TOPOLOGY)
