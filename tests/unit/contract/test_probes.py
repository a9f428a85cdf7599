"""Frontend probes use the same addresses and pages as clients, and cause no errors in applications."""

from cluster_cli.contract.probes import Probe, max_probe_rate, node_probes, probes
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from tests.connections import ACCESS

HEAD = "name: s\nnetwork: {subnet: 192.0.2.0/24}\nmonitoring: {nodes: [mon], receivers: none}\n"
NODES = """
nodes:
  lb1: {address: 192.0.2.11}
  lb2: {address: 192.0.2.12}
  web1: {address: 192.0.2.21}
  mon: {address: 192.0.2.31}
"""
EDGE = """
load_balancers:
  edge: {{nodes: [lb1, lb2], frontends: {{{frontends}}}, backends: {{{backends}}}, virtual_ips: [{vips}]}}
"""
BACKENDS = {
    "shop": "{nodes: [web1], port: 8000, check: {path: /up, host: shop.example.com, expect: 204}}",
    "apart": "{nodes: [web1], port: 8000, check: {path: /up, port: 8001}}",
    "wire": "{nodes: [web1], port: 25, mode: tcp}",
    "asked": "{nodes: [web1], port: 26, mode: tcp, check: {type: http, port: 8001, path: /up}}",
}
VIPS = "{address: 192.0.2.100}, {address: 192.0.2.101}"


def edge(frontends: str, vips: str = VIPS) -> str:
    """Return a load balancer with these frontends, and their backends."""
    entries = (f"{name}: {backend}" for name, backend in BACKENDS.items() if f"backend: {name}" in frontends)
    return EDGE.format(frontends=frontends, backends=", ".join(entries), vips=vips)


def probes_by_name(frontends: str, vips: str = VIPS) -> dict[str, Probe]:
    """Return the probes of a topology with these frontends, by name."""
    return {probe.name: probe for probe in probes(parse(HEAD + NODES + edge(frontends, vips)))}


def test_each_virtual_ip_of_a_frontend_has_a_probe() -> None:
    by_name = probes_by_name(
        "shop: {bind: 80, backend: shop}, one: {bind: 81, backend: shop, address: 192.0.2.101}"
    )
    assert list(by_name) == ["edge-shop-192.0.2.100", "edge-shop-192.0.2.101", "edge-one-192.0.2.101"]


def test_without_virtual_ips_the_load_balancers_are_probed() -> None:
    by_name = probes_by_name("shop: {bind: 80, backend: shop}", "")
    assert [probe.url for probe in by_name.values()] == ["http://192.0.2.11:80/up", "http://192.0.2.12:80/up"]


def test_a_probe_requests_the_health_page_like_the_load_balancer() -> None:
    module = probes_by_name("shop: {bind: 80, backend: shop}")["edge-shop-192.0.2.100"].module["http"]
    assert (module["valid_status_codes"], module["headers"]) == ([204], {"Host": "shop.example.com"})


def test_without_a_health_page_every_status_below_500_is_valid() -> None:
    probe = probes_by_name("shop: {bind: 80, backend: apart}")["edge-shop-192.0.2.100"]
    assert probe.url == "http://192.0.2.100:80/"
    assert {200, 404, 500} & set(probe.module["http"]["valid_status_codes"]) == {200, 404}


def test_a_redirect_is_not_followed() -> None:
    frontends = "plain: {bind: 80, redirect: secure}, secure: {bind: 443, backend: shop, tls: {}}"
    probe = probes_by_name(frontends)["edge-plain-192.0.2.100"]
    assert (probe.module["http"]["valid_status_codes"], probe.module["http"]["follow_redirects"]) == ([308], False)
    assert "proxy" not in probe.labels


def test_only_certificates_of_the_cluster_are_verified() -> None:
    frontends = """own: {bind: 443, backend: shop, tls: {}}, wire: {bind: 465, mode: tcp, backend: wire, tls: {}},
      yours: {bind: 8443, backend: shop, tls: {certificate: a.pem, key: a.key}}"""
    by_name = probes_by_name(frontends)
    for name, kind in (("own", "http"), ("wire", "tcp")):
        trust = by_name[f"edge-{name}-192.0.2.101"].module[kind]["tls_config"]
        assert trust == {"ca_file": "/etc/cluster/certificates/ca.pem", "server_name": "192.0.2.101"}
    assert by_name["edge-yours-192.0.2.101"].module["http"]["tls_config"] == {"insecure_skip_verify": True}
    assert all(probe.uses_tls for probe in by_name.values())


def test_servers_without_connection_checks_get_no_probes() -> None:
    frontends = "wire: {bind: 25, mode: tcp, backend: wire}, asked: {bind: 26, mode: tcp, backend: asked}"
    assert {probe.frontend for probe in probes_by_name(frontends).values()} == {"wire"}
    text = HEAD + NODES + edge("") + "databases: {main: {nodes: [web1, mon], mode: replication, through: edge}}\n"
    assert list(probes(parse(text))) == []


def test_monitoring_outside_of_the_service_network_sends_no_probes() -> None:
    text = (
        HEAD
        + """
networks: {service: {subnet: 198.51.100.0/24}}
nodes:
  lb1: {address: 192.0.2.11, addresses: {service: 198.51.100.11}}
  mon: {address: 192.0.2.31}
load_balancers:
  edge: {nodes: [lb1], frontends: {shop: {bind: 80, backend: shop}}, backends: {shop: {nodes: [lb1], port: 81}}}
"""
    )
    topology = parse(text)
    assert len(node_probes(topology, "lb1")) == 1
    assert node_probes(topology, "mon") == ()
    assert "blackbox_exporter" not in render(topology, ACCESS).host("mon").groups
    assert max_probe_rate(topology) == 0


def test_the_request_rate_of_the_probes_is_computed() -> None:
    text = HEAD.replace("[mon]", "[mon, web1], interval: 10s") + NODES
    text += edge("shop: {bind: 80, backend: shop}, more: {bind: 81, backend: shop}")
    assert max_probe_rate(parse(text)) == 1.5 * 8 / 10  # two frontends, two addresses, two monitoring nodes
