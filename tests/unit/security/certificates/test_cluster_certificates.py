"""A problem with a certificate file is reported with its cause and the next step."""

from pathlib import Path

from cluster_cli.render.workspace import Workspace
from cluster_cli.security.certificates.cluster_certificates import certificate_file_problems

TOPOLOGY = """
name: shop
provider: podman
nodes: {lb1: {}, web1: {}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 443, tls: {certificate: shop.der, key: shop.key}, backend: shop}}
    backends: {shop: {nodes: [web1], port: 80}}
"""


def test_an_unreadable_file_is_reported_with_its_cause_and_the_next_step(tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    (tmp_path / "shop.der").write_bytes(b"\x30\x82\xff")
    (tmp_path / "shop.key").touch()
    problem = next(certificate_file_problems(Workspace.open(tmp_path)))
    assert "shop.der (it is not text)" in problem.message
    assert "correct `certificate` and `key` in the topology" in problem.hint
