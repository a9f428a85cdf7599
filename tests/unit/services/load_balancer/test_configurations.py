"""Test that the configuration files rendered from example topologies contain the expected lines.

Each example is the load balancer configuration of a public project, rewritten as a topology, and has a directory
in tests/configurations. The file expected.yml in that directory lists, by file and section, the lines that are
needed to behave like the original. tests/e2e/test_configurations.py applies the same topologies to nodes.
"""

import pytest
import yaml

from tests.paths import ROOT

from .role_files import block, render_files

FOLDER = ROOT / "tests/configurations"
NAMES = sorted(path.parent.name for path in FOLDER.glob("*/topology.yml"))


@pytest.mark.parametrize("name", NAMES)
def test_files_have_the_behaviour_of_the_source(name: str) -> None:
    expected = yaml.safe_load((FOLDER / name / "expected.yml").read_text(encoding="utf-8"))
    files = render_files(FOLDER / name / "topology.yml")
    missing = [
        f"{file}, {head}: {line}"
        for file, blocks in expected.items()
        for head, lines in blocks.items()
        for line in lines
        if line not in block(files[file], head)
    ]
    assert not missing


def test_all_configurations_have_the_same_nodes() -> None:
    """All example topologies have the same name, provider, networks and nodes.

    The end-to-end test needs this, because it applies all of them to one lab, which cannot change its networks.
    """
    common = ("name", "provider", "network", "networks", "nodes")
    topologies = [yaml.safe_load((FOLDER / name / "topology.yml").read_text(encoding="utf-8")) for name in NAMES]
    assert len(topologies) >= 10
    assert all(topology[key] == topologies[0][key] for topology in topologies for key in common)
