"""Which connections go through IPsec, and how an upstream is verified."""

import pytest
import yaml

from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.services.ipsec import peers
from cluster_cli.services.web.upstreams import upstream_tls
from cluster_cli.topology.templates import render_template, template_names


@pytest.mark.parametrize("template", template_names())
def test_every_template_has_the_firewall(template):
    assert parse(render_template(template, "shop")).firewall.enabled


@pytest.mark.parametrize("template", ["drbd", "san"])
def test_both_ends_agree_on_a_tunnel_unless_the_network_is_trusted(template):
    sections = yaml.safe_load(render_template(template, "shop"))

    def ends(own, other, ports):
        cluster = cluster_of(parse(yaml.safe_dump(sections)))
        rows = (row for node in cluster.topology.nodes for row in peers(cluster, node))
        return {(row[own], row[other], port) for row in rows for port in row[ports]}

    assert ends("own_address", "address", "own_ports") == ends("address", "own_address", "ports") != set()
    for network in (sections.setdefault("network", {}), *sections.get("networks", {}).values()):
        if isinstance(network, dict):
            network["trusted"] = True
    assert not ends("own_address", "address", "own_ports")


def site(fields):
    topology = parse(f"name: shop\nprovider: podman\nnodes: {{n1: {{}}}}\nweb: {{a: {{nodes: [n1], {fields}}}}}")
    return upstream_tls(topology, topology.web["a"])


@pytest.mark.parametrize(
    ("fields", "name"),
    [
        ("upstream: 'https://app.example.com'", "app.example.com"),
        ("upstream: 'https://192.0.2.1', upstream_tls: {name: app.example.com}", "app.example.com"),
        ("upstream: 'https://app.example.com', upstream_tls: {verify: false}", None),
        ("upstream: 'https://127.0.0.1:3000'", None),
        ("upstream: 'http://app.example.com'", None),
    ],
)
def test_the_name_that_an_upstream_must_have(fields, name):
    assert getattr(site(fields), "name", None) == name


@pytest.mark.parametrize(
    ("fields", "text"),
    [
        ("upstream: 'https://192.0.2.1'", "cannot check an address"),
        ("upstream: 'http://a.example.com', upstream_tls: {name: b.example.com}", "has no `upstream` with https"),
        (
            "engine: apache, upstream: 'https://a.example.com', upstream_tls: {name: b.example.com}",
            "only the name",
        ),
    ],
)
def test_an_upstream_that_cannot_be_verified_is_refused(fields, text):
    with pytest.raises(TopologyError, match=text):
        site(fields)
