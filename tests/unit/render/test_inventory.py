"""These tests render the variables for the Ansible roles, and compare them with literal values."""

import pytest

from cluster_cli.render.hosts import render
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.load import parse
from tests.connections import ACCESS

EVERY_NODE = ("base", "ssh_trust", "firewall", "hardening")
LAB = "name: shop\nprovider: podman\nnetwork: {subnet: 10.89.50.0/24}\n"
NODES = "nodes: {lb1: {}, lb2: {}, lb3: {}, web1: {}, web2: {weight: 3}}\n"
EDGE = """
load_balancers:
  edge:
    nodes: [lb1, lb2, lb3]
    virtual_ips:
      - {address: 10.89.50.100, prefer: lb2}
      - {address: 10.89.50.101, router_id: 7}
    frontends:
      web: {bind: 80, backend: web}
      tls: {bind: 443, backend: tls, mode: tcp, address: 10.89.50.100}
    backends:
      web: {nodes: [web1, web2], port: 80, sticky: cookie, check: {interval: 200ms}}
      tls: {nodes: [web1], port: 443, mode: tcp}
"""


def render_inventory(text: str) -> Inventory:
    return render(parse(text), ACCESS)


def priorities(text: str) -> dict[str, list[int]]:
    return {
        host.name: [instance["priority"] for instance in host.vars["keepalived_instances"]]
        for host in render_inventory(text).group("keepalived")
    }


def test_priorities_are_all_different_and_the_preferred_node_is_first() -> None:
    assert priorities(LAB + NODES + EDGE) == {"lb1": [52, 150], "lb2": [150, 101], "lb3": [101, 52]}


def test_keepalived_variables_are_rendered() -> None:
    host_vars = render_inventory(LAB + NODES + EDGE).host("lb1").vars
    assert host_vars["keepalived_address"] == "10.89.50.11"
    first, second = host_vars["keepalived_instances"]
    assert (first["name"], first["router_id"], first["virtual_address"]) == ("edge-vip1", 100, "10.89.50.100/24")
    assert (second["name"], second["router_id"], second["virtual_address"]) == ("edge-vip2", 7, "10.89.50.101/24")
    assert first["peers"] == second["peers"] == ["10.89.50.12", "10.89.50.13"]
    assert host_vars["keepalived_advert_ms"] == 100
    assert host_vars["keepalived_preempt"] is host_vars["keepalived_unicast"] is True
    assert host_vars["keepalived_service"] == "haproxy"
    assert host_vars["keepalived_check_url"] == "http://127.0.0.1:8404/healthz"


def test_haproxy_variables_are_rendered() -> None:
    host_vars = render_inventory(LAB + NODES + EDGE).host("lb3").vars
    assert host_vars["haproxy_frontends"] == [
        {"name": "web", "mode": "http", "binds": ["*:80"], "backend": "web"},
        {"name": "tls", "mode": "tcp", "binds": ["10.89.50.100:443"], "backend": "tls"},
    ]
    web, tls = host_vars["haproxy_backends"]
    assert [(s["name"], s["address"], s["weight"]) for s in web["servers"]] == [
        ("web1", "10.89.50.14", 1),
        ("web2", "10.89.50.15", 3),
    ]
    assert (web["sticky"], web["check"]["type"], web["check"]["fast_interval_ms"]) == ("cookie", "http", 50)
    assert (tls["sticky"], tls["check"]["type"], tls["check"]["fast_interval_ms"]) == ("none", "tcp", 200)
    assert host_vars["haproxy_stats"] == {
        "address": "10.89.50.13",
        "port": 8404,
        "tls": {"certificate": "/etc/cluster/certificates/balancer", "port": 18404},
        "allow": ["10.89.50.1/32", "10.89.50.11/32", "10.89.50.12/30"],  # this machine and the nodes
    }


@pytest.mark.parametrize(
    ("extra", "node", "packages"),
    [
        ("", "web1", []),
        ("time: {servers: [lb1]}\n", "web1", ["chrony"]),
        ("web: {www: {nodes: [web1]}}\n", "web1", ["nginx-light"]),
        ("web: {www: {nodes: [web1], engine: apache}}\n", "web1", ["apache2"]),
        ("system: {packages: [tcpdump]}\n", "lb1", ["tcpdump"]),
        (EDGE, "lb1", ["ca-certificates", "haproxy", "keepalived", "python3-cryptography", "socat"]),
        (EDGE.replace("  edge:", "  edge:\n    engine: nginx").replace("{interval: 200ms}", "{}"), "lb1", None),
    ],
)
def test_a_node_gets_the_packages_of_its_services(extra: str, node: str, packages: list[str] | None) -> None:
    common = {"openssh-client", "nftables", "libpam-passwdqc", "unattended-upgrades"}
    installed = [
        name
        for name in render_inventory(LAB + NODES + extra).host(node).vars["base_packages"]
        if name not in common
    ]
    nginx = ["ca-certificates", "keepalived", "libnginx-mod-stream", "nginx-light", "python3-cryptography"]
    assert installed == (nginx if packages is None else packages)


def test_time_servers_are_peers_and_clients_use_both() -> None:
    inventory = render_inventory(LAB + NODES + "time: {servers: [lb1, lb2], upstream: [ntp.example.com]}\n")
    server, client = inventory.host("lb1").vars, inventory.host("web1").vars
    assert (server["ntp_role"], client["ntp_role"]) == ("server", "client")
    assert server["ntp_peers"] == [{"name": "lb2", "address": "10.89.50.12"}]
    assert (server["ntp_servers"], server["ntp_upstream"]) == ([], ["ntp.example.com"])
    assert server["ntp_allow"] == ["10.89.50.0/24"]
    assert [source["name"] for source in client["ntp_servers"]] == ["lb1", "lb2"]
    assert (client["ntp_peers"], client["ntp_upstream"], client["ntp_allow"]) == ([], [], [])


def test_groups_follow_the_stages() -> None:
    inventory = render_inventory(LAB + NODES + EDGE + "web: {www: {nodes: [web1, web2]}}\n")
    assert inventory.host("lb1").groups == (*EVERY_NODE, "certificates", "haproxy", "keepalived")
    assert inventory.host("web1").groups == (*EVERY_NODE, "web")
    assert inventory.groups()["web"] == ["web1", "web2"]


def test_existing_machines_get_their_ssh_settings() -> None:
    inventory = render_inventory(
        "name: shop\nnetwork: {subnet: 10.0.0.0/24}\nssh: {user: deploy, jump: ops@bastion, key: keys/id}\n"
        "nodes: {a: {address: 10.0.0.1}, b: {address: 10.9.9.9, ssh: {user: root, sudo: false, port: 2222}}}\n"
    )
    a, b = inventory.host("a").vars, inventory.host("b").vars
    assert (a["ansible_user"], a["ansible_become"], a["ansible_port"]) == ("deploy", True, 22)
    assert (b["ansible_user"], b["ansible_become"], b["ansible_port"]) == ("root", False, 2222)
    assert a["ansible_ssh_private_key_file"] == b["ansible_ssh_private_key_file"] == "/cluster/keys/id"
    assert "-o ProxyJump=ops@bastion" in a["ansible_ssh_common_args"]
    assert "StrictHostKeyChecking=yes" in a["ansible_ssh_common_args"]


def test_the_path_of_a_site_is_relative_to_the_topology() -> None:
    host_vars = render_inventory(LAB + NODES + "web: {www: {nodes: [web1], site: pages}}\n").host("web1").vars
    assert [site["site"] for site in host_vars["web_sites"]] == ["/cluster/pages"]


SEPARATE_NETWORKS = (
    "name: shop\nprovider: podman\nnetwork: {subnet: 10.89.50.0/24}\nnetworks:\n"
    "  management: {subnet: 10.89.51.0/24}\n  service: {subnet: 10.89.52.0/24, nodes: [lb1, lb2, lb3]}\n"
)


def inventory_with_networks() -> Inventory:
    return render_inventory(
        SEPARATE_NETWORKS + NODES + EDGE.replace("10.89.50.", "10.89.52.") + "time: {servers: [lb1]}\n"
    )


def test_each_service_uses_the_address_in_its_network() -> None:
    host_vars = inventory_with_networks().host("lb1").vars
    assert host_vars["ansible_host"] == host_vars["haproxy_stats"]["address"] == "10.89.51.11"
    assert {"10.89.51.1/32", "10.89.51.11/32"} <= set(host_vars["haproxy_stats"]["allow"])
    assert host_vars["keepalived_address"] == "10.89.52.11"
    assert host_vars["keepalived_instances"][0]["virtual_address"] == "10.89.52.100/24"
    assert host_vars["keepalived_instances"][0]["peers"] == ["10.89.52.12", "10.89.52.13"]
    assert host_vars["haproxy_frontends"][0]["binds"] == ["10.89.52.11:80", "10.89.52.100:80", "10.89.52.101:80"]
    assert host_vars["haproxy_frontends"][1]["binds"] == ["10.89.52.100:443"]
    assert host_vars["haproxy_backends"][0]["servers"][0]["address"] == "10.89.50.14"
    assert host_vars["ntp_address"] == "10.89.50.11"
    assert host_vars["base_sysctl"]["net.ipv4.ip_nonlocal_bind"] == 1


def test_every_address_of_a_node_has_a_name() -> None:
    host_vars = inventory_with_networks().host("lb1").vars
    names = {row["names"][-1]: row["address"] for row in host_vars["base_hosts"]}
    assert (names["lb1"], names["lb1-management"], names["lb1-service"]) == (
        *("10.89.50.11", "10.89.51.11", "10.89.52.11"),
    )
    assert "web1-service" not in names
    assert set(host_vars["ssh_trust_principals"]) >= {"lb1", "10.89.50.11", "10.89.51.11"}
    assert host_vars["ssh_trust_source_addresses"] == ["10.89.50.11"]


def test_without_separate_networks_one_address_serves_all_purposes() -> None:
    host = render_inventory(LAB + NODES + EDGE).host("lb1")
    assert host.address == host.vars["keepalived_address"] == host.vars["haproxy_stats"]["address"]
    assert host.vars["haproxy_frontends"][0]["binds"] == ["*:80"]


def allowed_services(text: str, node: str) -> set[str]:
    return {"keepalived", "haproxy", "nginx", "apache2"} & set(
        render_inventory(text).host(node).vars["base_units"]
    )


def test_a_node_may_keep_a_service_unless_it_was_removed_from_its_section() -> None:
    """`base_units` lists the services that a node is allowed to keep running.

    A node loses a service if the topology has a section for that service, but the section does not list the node.
    If the whole section is removed, or if its `engine` is changed, the old service stays allowed. Otherwise, such
    an edit would stop the old service on all nodes.
    """
    web = "web: {shop: {nodes: [web1]}}\n"
    assert allowed_services(LAB + NODES + EDGE + web, "lb1") == {"keepalived", "haproxy", "nginx"}
    assert allowed_services(LAB + NODES + EDGE + web, "web1") == {"nginx", "apache2"}
    assert allowed_services(LAB + NODES + EDGE + web, "web2") == set()
    assert allowed_services(LAB + NODES + web, "lb1") == {"keepalived", "haproxy", "nginx"}
    assert allowed_services(LAB + NODES + EDGE, "web2") == {"nginx", "apache2"}
    assert "cluster-backup.target" not in render_inventory(LAB + NODES).host("lb1").vars["base_units"]
