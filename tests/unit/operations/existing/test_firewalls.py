"""A run names what happens to ufw, firewalld and Docker, and to the ports that the user opened in them."""

from typing import Any

import pytest

from cluster_cli.operations.existing.replaced import ReplacedService
from cluster_cli.operations.existing.services import replaced
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from tests.connections import ACCESS

TOPOLOGY = """
name: office
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  app: {address: 10.0.0.12}
web:
  shop: {nodes: [app]}
"""
PROXY = {"protocol": "tcp", "address": "", "process": "docker-proxy", "unit": "docker"}


def rule(ports: str, protocol: str = "tcp", source: str = "", action: str = "allow") -> dict[str, str]:
    return {"action": action, "protocol": protocol, "ports": ports, "source": source}


def ufw(*rules: dict[str, str], **state: Any) -> list[dict[str, Any]]:
    obstacles = {"ipv4": "", "ipv6": ""}
    return [{"name": "ufw", "active": True, "opened": False, "rules": rules, "obstacles": obstacles, **state}]


def found(firewall: str = "{}", **state: Any) -> list[ReplacedService]:
    topology = parse(f"{TOPOLOGY}firewall: {firewall}\n")
    empty = {"sockets": [], "configs": {}, "sites": {}, "units": {}, "firewalls": [], "accepted": []}
    report = {**empty, "filtered": False, **state}
    return list(replaced(topology, render(topology, ACCESS), {"app": report}, ["firewall", "web"]))


def test_a_port_that_only_ufw_opens_needs_consent() -> None:
    opening, closed = found(neighbours=ufw(rule("7000-7010", "udp", "10.1.0.0/16")))
    assert (opening.asks, closed.asks) == (False, True)
    assert "ufw allows udp port 7000-7010 from 10.1.0.0/16" in closed.consequence
    advised = closed.keep.partition("`firewall: ")[2].removesuffix("`")
    assert len(found(advised, neighbours=ufw(rule("7000-7010", "udp", "10.1.0.0/16")))) == 1


def test_fewer_sources_and_rules_that_limit_the_cluster_are_named() -> None:
    _, limit, fewer = found(neighbours=ufw(rule("22"), rule("22", action="limit"), rule("25", action="deny")))
    assert "limit tcp port 22" in limit.consequence
    assert "only from 10.0.0.0/24" in fewer.consequence
    assert not limit.asks
    assert not fewer.asks


def test_a_rule_for_both_ip_versions_is_named_once() -> None:
    assert len(found(neighbours=ufw(rule("7000", source="0.0.0.0/0"), rule("7000", source="::/0")))) == 2


def test_a_listening_port_is_named_once() -> None:
    socket = {"protocol": "tcp", "port": 7000, "address": "", "process": "app", "unit": "app"}
    assert [item.service for item in found(sockets=[socket], neighbours=ufw(rule("7000"))) if item.asks] == ["app"]


@pytest.mark.parametrize(("firewall", "filtered"), [("{enabled: false}", False), ("{existing: ignore}", True)])
def test_a_firewall_that_is_left_alone_is_not_named(firewall: str, filtered: bool) -> None:
    assert not found(firewall, filtered=filtered, neighbours=ufw(rule("7000")))


def test_replacing_needs_consent_even_on_a_running_cluster() -> None:
    (item,) = found("{existing: replace}", filtered=True, neighbours=ufw(opened=True))
    assert item.asks


def test_an_earlier_consent_to_replace_hides_no_notice() -> None:
    (item,) = found("{existing: replace}", neighbours=ufw())
    assert found(filtered=True, neighbours=ufw(), accepted=[item.key])


def test_an_obstacle_stops_the_run() -> None:
    (item,) = found(neighbours=ufw(obstacles={"ipv4": "It must be reloaded. Reload it"}))
    assert (item.refused, item.keep) == (True, "reload it")


def test_docker_is_never_stopped_and_its_ports_are_not_closed() -> None:
    conflict, published = found(sockets=[{**PROXY, "port": 80}, {**PROXY, "port": 8888}])
    assert (conflict.refused, conflict.stop_for_port) == (True, None)
    assert (published.ports, published.asks) == ((8888,), False)
