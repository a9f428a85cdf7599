"""`cluster site cut` and `cluster site reconnect` refuse invalid requests before they contact a node."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.site import command

MACHINES = """name: s
network: {subnet: 192.0.2.0/24}
nodes: {a: {address: 192.0.2.11, site: east}, b: {address: 192.0.2.12, site: west}}
"""
LAB = MACHINES + "provider: podman\n"


@pytest.mark.parametrize(
    ("text", "words", "message"),
    [
        (MACHINES, "cut west", "only the sites of a lab"),
        (MACHINES, "reconnect", "only the sites of a lab"),
        (LAB, "cut wset", 'did you mean "west"?'),
        (LAB.replace("east", "west"), "cut west", "west is the only site"),
        ("name: s\nprovider: podman\nnodes: {a: {}}\n", "cut west", "set different values of `site`"),
    ],
    ids=["cut machines", "reconnect machines", "unknown site", "one site", "no site"],
)
def test_invalid_requests_are_refused(tmp_path: Path, text: str, words: str, message: str) -> None:
    (tmp_path / "topology.yml").write_text(text)
    error = CliRunner().invoke(command, [*words.split(), "-C", str(tmp_path)]).exception
    assert isinstance(error, ClusterError)
    assert message in str(error)
    assert error.code == Exit.USAGE
