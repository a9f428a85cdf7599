"""Typical keepalived configurations are translated to virtual IPs of a topology."""

from ipaddress import IPv4Network

from cluster_cli.operations.adopt.keepalived import instances, virtual_ips
from cluster_cli.operations.adopt.source import plain

TEXT = """
! pair of the shop
global_defs { router_id LVS }
vrrp_script alive {
  script "/usr/bin/killall -0 haproxy"
}
vrrp_instance VI_1
{
    state MASTER   # the first
    interface eth0
    virtual_router_id 51
    priority PRIORITY
    authentication { auth_type PASS
        auth_pass geheim
    }
    virtual_ipaddress { 10.0.0.100/24 dev eth0
        10.0.0.101
    }
    notify /usr/local/bin/tell
}
"""


def test_the_node_with_the_highest_priority_is_preferred() -> None:
    found = []
    for node, priority in (("lb1", "100"), ("lb2", "150")):
        rows, left = instances(node, {"/etc/keepalived/keepalived.conf": TEXT.replace("PRIORITY", priority)})
        assert [(row.text, row.source.line) for row in left] == [("authentication", 13), ("notify", 19)]
        found += rows
    assert plain(virtual_ips(found, IPv4Network("10.0.0.0/24"))) == [
        {"address": "10.0.0.100", "prefix": 24, "prefer": "lb2", "router_id": 51},
        {"address": "10.0.0.101", "prefix": 32, "prefer": "lb2"},
    ]


def test_custom_failover_conditions_are_listed() -> None:
    text = TEXT.replace("/usr/bin/killall -0 haproxy", "/usr/local/bin/gateway-answers")
    text = text.replace("global_defs {", "global_defs { notification_email { ops@example.com }\n")
    text = text.replace("10.0.0.101", "10.0.0.101 label eth0:1").replace("PRIORITY", "100")
    _, left = instances("lb1", {"/etc/keepalived/keepalived.conf": text})
    assert [row.text for row in left] == [
        "notification_email",
        "vrrp_script alive",
        "authentication",
        "notify",
        "10.0.0.101 label eth0:1",
    ]


def test_an_address_in_another_network_keeps_its_interface() -> None:
    found, _ = instances("lb1", {"/etc/keepalived/keepalived.conf": TEXT.replace("PRIORITY", "100")})
    assert plain(virtual_ips(found, IPv4Network("192.168.0.0/24")))[0]["interface"] == "eth0"
