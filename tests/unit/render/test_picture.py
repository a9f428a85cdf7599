"""Every service appears in the picture and on the status page, and clients are told the right addresses."""

from functools import cache
from pathlib import Path

import pytest

from cluster_cli.base.paths import PACKAGE
from cluster_cli.contract.picture import Group, Link
from cluster_cli.contract.service import Service
from cluster_cli.render.drawing import Picture, mermaid, svg
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.render.picture import build_picture, endpoints
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology
from tests.connections import ACCESS

TOPOLOGY = """
name: shop
provider: existing
network: {subnet: 10.0.0.0/24}
nodes: {lb1: {address: 10.0.0.1}, db1: {address: 10.0.0.2}, db2: {address: 10.0.0.3}, db3: {address: 10.0.0.4}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {mail: {bind: 25, mode: tcp, backend: mail}}
    backends: {mail: {nodes: [db1], port: 2525, mode: tcp}}
databases: {main: {nodes: [db1, db2, db3], through: edge}}
"""

EXAMPLES = [
    PACKAGE / "templates/topologies/full.yml",
    *sorted(Path(__file__).parents[2].glob("golden/inventories/*.yml")),
]
# These services set up every node alike, so they have no nodes of their own.
ON_EVERY_NODE = {
    "base",
    "network",
    "ssh_trust",
    "firewall",
    "distance",
    "hardening",
    "selinux",
    "access",
    "certificates",
}
IN_BACKENDS = {"lvs_server", "load_agent"}  # the load balancers draw these nodes


@cache
def topology_of(example: Path) -> Topology:
    return parse(example.read_text().replace("{name}", "shop").replace("{net}", "192.0.2"))


def picture_of(example: Path) -> Picture:
    return build_picture(topology_of(example), render(topology_of(example), ACCESS))


def groups_of(service: Service, topology: Topology) -> list[Group]:
    return [item for item in service.picture(topology) if isinstance(item, Group)]


@pytest.mark.parametrize(
    "service",
    [service for service in SERVICES if service.name not in {*ON_EVERY_NODE, *IN_BACKENDS, "mounts", "ipsec"}],
    ids=lambda service: service.name,
)
def test_every_service_declares_groups_with_all_its_members(service: Service) -> None:
    assert any(groups_of(service, topology_of(example)) for example in EXAMPLES), "set `picture` in the Service"
    for topology in map(topology_of, EXAMPLES):
        drawn = {node for group in groups_of(service, topology) for node in group.nodes}
        assert {node for group in service.members(topology) if not group.balanced for node in group.nodes} <= drawn


@pytest.mark.parametrize("example", EXAMPLES, ids=lambda path: path.stem)
def test_all_nodes_are_drawn_and_two_groups_have_at_most_one_link(example: Path) -> None:
    picture = picture_of(example)
    paths, ends = [group.path for group in picture.groups], [link[:2] for link in picture.links]
    assert {node for group in picture.groups for node in group.nodes} == set(topology_of(example).nodes)
    assert len(set(paths)) == len(paths)
    assert len(set(ends)) == len(ends)
    assert {path for pair in ends for path in pair} <= set(paths)


def test_every_group_of_the_full_template_is_in_each_format_and_on_the_status_page() -> None:
    topology, picture = topology_of(EXAMPLES[0]), picture_of(EXAMPLES[0])
    page = render(topology, ACCESS).host("lb1").vars["prometheus_page"]
    for group in (group for service in SERVICES for group in groups_of(service, topology)):
        assert all(group.title in text for text in (svg(picture), mermaid(picture)))
        assert f"<h2>{group.title}" in page
    assert Link(("load_balancers", "edge"), ("databases", "main"), "tcp 3306") in picture.links
    assert Link(("web", "www"), ("shares", "uploads")) in picture.links
    assert Link(("caches", "sessions"), ("backup",)) in picture.links


def test_databases_are_reached_over_tls_only() -> None:
    """The endpoints of a database are marked as TLS-only. Other endpoints are not."""
    topology = parse(TOPOLOGY)
    result = endpoints(topology, render(topology, ACCESS))
    assert [(endpoint.url, endpoint.tls_only) for endpoint in result] == [
        ("tcp://10.0.0.1:25", False),
        ("tcp://10.0.0.1:3306", True),
        ("tcp://10.0.0.1:3307", True),
    ]
