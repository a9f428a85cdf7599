"""`cluster bench` lists the targets that it can measure, and refuses other targets before it sends any load."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session

TOPOLOGY = """
name: shop
provider: podman
network: {subnet: 10.89.40.0/24}
nodes: {lb1: {}, lb2: {}, web1: {}, web2: {}, db1: {}, db2: {}, db3: {}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.40.100}, {address: 10.89.40.101}]
    frontends:
      shop: {bind: 443, backend: shop, tls: {names: ["*.shop.test", www.shop.test]}}
      plain: {bind: 80, redirect: shop}
      mail: {bind: 25, mode: tcp, backend: mail}
    backends:
      shop: {nodes: [web1, web2], port: 80}
      mail: {nodes: [web1, web2], port: 25, mode: tcp}
web: {shop: {nodes: [web1, web2]}, intern: {nodes: [web1], port: 8080}}
databases: {main: {nodes: [db1, db2, db3], through: edge}}
"""
pytestmark = pytest.mark.usefixtures("hypervisor")


@pytest.fixture(autouse=True)
def folder(tmp_path: Path) -> Path:
    """Write a topology file. The lab is down, so no test sends any load."""
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    return tmp_path


def bench(folder: Path, *args: str) -> Result:
    return CliRunner().invoke(cluster, ["bench", "-C", str(folder), *args], obj=Session())


def test_the_list_says_why_a_target_cannot_be_measured(folder: Path) -> None:
    rows = {row["target"]: row for row in json.loads(bench(folder, "-o", "json").output)["targets"]}
    assert {name for name, row in rows.items() if not row["impossible"]} == {
        "edge/shop",
        "web/intern",
        "database/main",
    }
    assert "redirects clients to shop" in rows["edge/plain"]["impossible"]
    assert "TCP" in rows["edge/mail"]["impossible"]


@pytest.mark.parametrize(
    ("words", "what", "hint"),
    [
        (("edge/shp",), "no frontend or database named edge/shp", "edge/shop, web/intern, database/main"),
        (("edge/plain",), "cannot be measured", "edge/shop"),
        (("edge/shop", "--clients-on", "web2"), "web2 cannot send the load", "--clients-on db1"),
        (("database/main", "--clients-on", "lb1"), "lb1 cannot send the load", "--clients-on web1"),
        (("edge/shop", "--path", "healthz"), "not the path of a page", "/healthz"),
        (("edge/shop", "--clients-on", "db1"), "is down", "cluster up"),
    ],
)
def test_errors_name_the_next_step(folder: Path, words: tuple[str, ...], what: str, hint: str) -> None:
    error = bench(folder, *words).exception
    assert isinstance(error, ClusterError)
    assert what in error.what
    assert hint in error.hint
