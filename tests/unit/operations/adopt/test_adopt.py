"""`cluster adopt` derives a topology from two machines that share a virtual IP."""

from dataclasses import replace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.adopt import adopt
from cluster_cli.operations.adopt.machines import Machine, host_alias, ssh_settings
from cluster_cli.render.load import parse

HAPROXY = """
defaults
    mode http
frontend web
    bind *:80
    default_backend app
backend app
    server app1 10.0.0.21:3000 check
"""
KEEPALIVED = """
vrrp_instance VI_1 {
    interface eth0
    virtual_router_id 51
    priority 100
    virtual_ipaddress { 10.0.0.100/24 }
}
"""


def machine(number: int, haproxy: str = HAPROXY, keepalived: str = KEEPALIVED, nginx: str = "") -> Machine:
    """Return one machine of the pair. It runs haproxy (or nginx, if given) and an unrelated service."""
    address, other_socket = (
        f"10.0.0.{number}",
        {"protocol": "tcp", "port": 9000, "address": "", "process": "x", "unit": "x"},
    )
    files: dict[str, dict[str, str]] = {"mysql": {}, "haproxy": {"/etc/haproxy/haproxy.cfg": haproxy}}
    files["nginx"] = {"/etc/nginx/nginx.conf": nginx}
    files["keepalived"] = {"/etc/keepalived/keepalived.conf": keepalived}
    configuration: dict[str, Any] = {
        **{"name": f"LB{number}", "time_zone": "Europe/Athens", "locale": "C.UTF-8", "host_key": ""},
        **{"addresses": [["eth0", f"{address}/24"], ["eth0", "10.0.0.100/24"]], "files": files, "edited": []},
    }
    ssh = {"user": "ops", "port": "22", "hostname": address, "identityfile": "~/.ssh/id_ed25519"}
    services = {
        "units": {"haproxy": not nginx, "nginx": bool(nginx), "keepalived": True},
        "sockets": [other_socket],
    }
    no_database = {"version": "", "sources": [], "cluster": ""}
    return Machine(address, ssh, configuration, services, {}, no_database)


def adopt_machines(monkeypatch: pytest.MonkeyPatch, *machines: Machine) -> adopt.AdoptResult:
    """Adopt these machines and return the result."""
    monkeypatch.setattr(adopt, "read_machines", lambda *_: list(machines))
    return adopt.adopt("office", [node.destination for node in machines])


def test_a_pair_becomes_one_load_balancer(monkeypatch: pytest.MonkeyPatch) -> None:
    result = adopt_machines(monkeypatch, machine(11), machine(12))
    assert (result.notes, result.problems) == ((), ())
    topology = parse(result.text)
    balancer = topology.load_balancers["edge"]
    assert balancer.nodes == ("lb11", "lb12")
    assert (str(balancer.virtual_ips[0].address), balancer.virtual_ips[0].router_id) == ("10.0.0.100", 51)
    assert [(rule.port, rule.nodes) for rule in topology.firewall.open] == [(9000, ("lb11", "lb12"))]
    assert (topology.system.timezone, topology.ssh.user) == ("Europe/Athens", "ops")


def test_differences_within_a_pair_are_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    result = adopt_machines(monkeypatch, machine(11), machine(12, HAPROXY.replace("3000", "3001")))
    assert [str(row.source) for row in result.notes] == ["lb12:/etc/haproxy/haproxy.cfg:8"]
    assert "differs from lb11" in result.notes[0].why


@pytest.mark.parametrize(
    ("destination", "expected"),
    [("lb1", "lb1"), ("ops@lb1", "lb1"), ("ssh://ops@10.0.0.1:2222", "10.0.0.1"), ("ssh://lb1", "lb1")],
)
def test_the_ssh_alias_is_the_host_part_of_the_destination(destination: str, expected: str) -> None:
    assert host_alias(destination) == expected


def test_only_non_default_ssh_settings_are_written() -> None:
    defaults = {"user": "admin", "port": "22", "hostname": "10.0.0.1", "identityfile": "~/.ssh/id_ed25519"}
    node = machine(1)
    assert list(ssh_settings(replace(node, ssh=defaults), "10.0.0.1")) == []
    custom = {"user": "root", "port": "2222", "hostname": "198.51.100.1", "identityfile": "~/.ssh/id_office"}
    assert dict(ssh_settings(replace(node, ssh=custom), "10.0.0.1")) == {
        **{"user": "root", "sudo": False, "port": 2222},
        **{"host": "198.51.100.1", "key": "~/.ssh/id_office"},
    }


def test_two_machines_with_one_host_name_are_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(ClusterError, match="nothing was written: several machines have the host name `lb11`"):
        adopt_machines(monkeypatch, machine(11), replace(machine(11), destination="10.0.0.12"))


def test_ports_of_other_services_are_found_even_if_the_topology_is_invalid(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    invalid = HAPROXY.replace("check", "check weight 9999")
    result = adopt_machines(monkeypatch, machine(11, invalid), machine(12, invalid))
    assert "weight" in result.problems[0]
    assert "port: 9000" in result.text


def test_settings_that_differ_within_a_pair_are_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    other = machine(
        12, HAPROXY + "global\n  maxconn 50\n", KEEPALIVED.replace("priority", "advert_int 3\n priority")
    )
    other = replace(other, configuration={**other.configuration, "time_zone": "Asia/Tokyo"})
    result = adopt_machines(monkeypatch, machine(11), machine(13), other)
    assert [(str(row.source), row.text) for row in result.notes if row.source.node == "lb12"] == [
        ("lb12:/etc/haproxy/haproxy.cfg:10", "max_connections"),
        ("lb12:/etc/keepalived/keepalived.conf:7", "10.0.0.100/24"),
    ]
    assert "timezone" not in result.text  # each machine keeps its own


def test_a_virtual_ip_without_a_load_balancer_is_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    result = adopt_machines(monkeypatch, *(machine(number, nginx="http { }") for number in (11, 12)))
    assert [row.text for row in result.notes] == ["10.0.0.100/24", "10.0.0.100/24"]


@pytest.mark.parametrize("user", ["", "ops@"])
@pytest.mark.parametrize(("host", "expected"), [("203.0.113.5", "203.0.113.5"), ("10.0.0.100", None)])
def test_a_public_address_is_kept_for_ssh_but_a_virtual_ip_is_not(
    user: str, host: str, expected: str | None
) -> None:
    node = replace(machine(11), destination=user + host, ssh={**machine(11).ssh, "hostname": host})
    assert dict(ssh_settings(node, "10.0.0.11")).get("host") == expected


def test_a_redirect_is_listed_because_it_adds_hsts(monkeypatch: pytest.MonkeyPatch) -> None:
    lines = "bind *:80\n bind *:443 ssl crt /etc/shop.pem\n redirect scheme https unless { ssl_fc }"
    result = adopt_machines(
        monkeypatch, *(machine(number, HAPROXY.replace("bind *:80", lines)) for number in (11, 12))
    )
    assert [row.source.line for row in result.notes if "HSTS" in row.why] == [7, 7]


def test_ipv6_addresses_of_a_load_balancer_are_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    """An IPv6 address is listed for the user's review, because the generated frontends listen only on IPv4."""
    dual_stack = machine(11, HAPROXY.replace("*:80", ":::80 v4v6"))
    dual_stack.configuration["addresses"].append(["eth0", "2001:db8::11/64"])
    assert [row.text for row in adopt_machines(monkeypatch, dual_stack, machine(12)).notes] == ["2001:db8::11/64"]


def test_two_pairs_with_the_same_configuration_stay_separate(monkeypatch: pytest.MonkeyPatch) -> None:
    other_vip = KEEPALIVED.replace(".100/", ".101/").replace("51", "52")
    result = adopt_machines(
        monkeypatch, machine(11), machine(13, HAPROXY, other_vip), machine(12), machine(14, HAPROXY, other_vip)
    )
    assert (result.notes, result.problems) == ((), ())
    assert [
        (balancer.nodes, [str(vip.address) for vip in balancer.virtual_ips])
        for balancer in parse(result.text).load_balancers.values()
    ] == [(("lb11", "lb12"), ["10.0.0.100"]), (("lb13", "lb14"), ["10.0.0.101"])]


@pytest.mark.parametrize(
    "addresses", [("", "", ""), ("10.0.0.100", "10.0.0.101", "10.0.0.100\n10.0.0.101")], ids=["none", "chain"]
)
def test_machines_without_separate_virtual_ips_are_one_load_balancer(
    monkeypatch: pytest.MonkeyPatch, addresses: tuple[str, ...]
) -> None:
    texts = [KEEPALIVED.replace("10.0.0.100/24", address) for address in addresses]
    result = adopt_machines(
        monkeypatch, *(machine(number, HAPROXY, text) for number, text in enumerate(texts, 11))
    )
    assert "nodes: [lb11, lb12, lb13]\n" in result.text.partition("firewall:")[0]


@pytest.mark.parametrize("haproxy", [HAPROXY, HAPROXY.replace("3000", "3001")], ids=["same", "different"])
def test_a_virtual_ip_with_and_without_a_prefix_is_merged(monkeypatch: pytest.MonkeyPatch, haproxy: str) -> None:
    result = adopt_machines(monkeypatch, machine(11, haproxy, KEEPALIVED.replace("/24", "")), machine(12))
    assert result.problems == ()
    (balancer,) = parse(result.text).load_balancers.values()
    assert [(str(vip.address), vip.prefix) for vip in balancer.virtual_ips] == [("10.0.0.100", 24)]
    assert [row.source.node for row in result.notes if "prefix length will be 24" in row.why] == ["lb11"]


def test_the_defaults_that_change_are_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    listed = adopt_machines(monkeypatch, machine(11), machine(12)).defaults["edge"]
    assert any("retried on another server" in text for text in listed)
    assert not any("TLS" in text for text in listed)
