"""What a topology with LVS means for keepalived, the firewall, the lab, the status, and machines in use."""

import json
from datetime import UTC, datetime
from typing import Any

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.contract.status import QueryResults
from cluster_cli.operations.existing.services import virtual_services
from cluster_cli.providers.containers.guests.guest import guest_of
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.hosts import render
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.services.load_balancer.status import STATUS
from cluster_cli.topology.templates import render_template as lab_template
from cluster_node.firewalls import firewalld_listing, ufw
from cluster_node.firewalls.rules import openings
from tests.paths import ROOT
from tests.unit.services.load_balancer.role_files import block, render_template

TEXT = (ROOT / "tests/golden/inventories/lvs.yml").read_text(encoding="utf-8")
TOPOLOGY = parse(TEXT)
INVENTORY = render(TOPOLOGY, NO_PATHS)


def file_of(node: str, role: str, name: str) -> str:
    return render_template(role, name, dict(INVENTORY.host(node).vars))


def test_a_backend_becomes_a_virtual_server() -> None:
    config = file_of("lb1", "lvs", "keepalived.conf")
    tunnel = block(config, "virtual_server 10.0.0.102 80 {")
    assert {"lvs_method TUN", "persistence_timeout 600", "sorry_server 10.0.0.22 80", "weight 3"} <= {*tunnel}
    assert "real_server 10.0.0.22 80 {" not in tunnel
    assert {"lvs_sched mh", "mh-port", "TCP_CHECK {"} <= {*block(config, "virtual_server 10.0.0.100 8000 {")}
    names = block(config, "virtual_server 10.0.0.100 53 {")
    assert {"protocol UDP", "lvs_method NAT", "real_server 10.0.0.21 5300 {"} <= {*names}


def test_a_director_accepts_packets_of_connections_that_it_never_saw_start() -> None:
    rules = file_of("lb1", "firewall", "firewall.nft")
    assert "ip daddr 10.0.0.102 tcp dport 80 notrack" in rules
    assert "meta nfproto ipv4 ip daddr { 10.0.0.102 } tcp dport 80 counter" in rules
    assert "ip saddr { 10.0.0.12/32 } udp dport 8848 counter" in rules


def test_a_real_server_accepts_clients_only_where_their_packets_arrive() -> None:
    rules = file_of("web1", "firewall", "firewall.nft").splitlines()
    from_anyone = {line.split(" daddr ")[1].split(" counter")[0] for line in rules if "ipv4 ip daddr" in line}
    assert from_anyone == {
        *("{ 10.0.0.100 } tcp dport 8000", "{ 10.0.0.102 } tcp dport 8000"),
        *("{ 10.0.0.102 } tcp dport 80", "{ 10.0.0.21 } udp dport 5300"),
    }
    directors = "ip saddr { 10.0.0.11/32, 10.0.0.12/32 }"
    assert any(f"{directors} ip daddr {{ 10.0.0.21 }} meta l4proto 4 " in line for line in rules)
    assert any(f"{directors} tcp dport 5300 " in line for line in rules), "the health check"
    assert not any("notrack" in line for line in rules)


def test_ufw_and_firewalld_get_a_rule_for_the_tunnel() -> None:
    tunnel = openings(rule for rule in INVENTORY.host("web1").vars["firewall_rules"] if rule["name"] == "ipip")
    assert firewalld_listing.openings_in({"rich rules": list(map(firewalld_listing.rich_rule, tunnel))}) == tunnel
    assert " ".join(ufw.arguments(min(tunnel))) == "allow proto any from 10.0.0.11/32 to 10.0.0.21"


def test_a_proxy_behind_lvs_must_listen_on_the_virtual_ip() -> None:
    bound = "    virtual_ips: [{address: 10.0.0.110}]\n    frontends: {shop: {address: 10.0.0.110, bind: 8000"
    with pytest.raises(TopologyError, match="frontend shop of proxy on web1 does not listen on 10.0.0.100"):
        parse(TEXT.replace("    frontends: {shop: {bind: 8000", bound))


@pytest.mark.parametrize(("firewall", "hypervisor"), [("false", "uml"), ("true", "tcg")])
def test_only_a_firewall_sends_the_directors_of_a_lab_to_qemu(firewall: str, hypervisor: str) -> None:
    cluster = cluster_of(parse(f"{lab_template('lvs', 'shop')}firewall: {{enabled: {firewall}}}"))
    director = guest_of(cluster, "lb1")
    assert director
    assert director.hypervisor(has_kvm=False) == hypervisor
    assert guest_of(cluster, "web1") is None


def test_foreign_services_are_named_before_a_run() -> None:
    report = {"ipvs": ["tcp 10.0.0.102:80", "tcp 10.0.0.200:25"], "filtered": False}
    found = [(row.service, row.stage, row.asks) for row in virtual_services(INVENTORY.host("lb1"), report)]
    assert found == [
        ("IPVS tcp 10.0.0.102:80", "load_balancer", True),
        ("IPVS tcp 10.0.0.200:25", "firewall", True),
        ("IPVS tcp 10.0.0.200:25", "load_balancer", False),
    ]


def test_the_status_has_the_view_of_the_directors_that_answer() -> None:
    up = {"up": True, "drained": False, "connections": 2}
    backends = {"proxies": {"web1": up, "web2": up | {"up": False}}, "shop": {"web1": up, "web2": up}}
    report = {"backends": backends | {"names": {"web1": up}}, "synchronising": False, "differences": []}
    answers = QueryResults(TOPOLOGY, (), {"lb1": {"lvs": Outcome(0, json.dumps(report), "")}}, datetime.now(UTC))
    edge = STATUS.describe(answers)["edge"]
    assert edge["directors"] == {"lb1": {"connections": 10, "synchronising": False, "differences": []}}
    document: Any = {"load_balancers": {"edge": edge}}
    assert list(STATUS.problems(TOPOLOGY, document)) == [
        ("edge: lb1 does not synchronise its connections", "cluster up"),
        "edge: server web2 of backend proxies is down",
    ]
