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


def test_parameters_are_replaced_by_their_values() -> None:
    text = TEXT.replace("PRIORITY", "$P").replace("10.0.0.100/24", "${NET}.100/24").replace("10.0.0.101", "$MORE")
    definitions = "$NET=10.0.0 # office\n$MORE= \\\n  ${NET}.101 \\\n  ${NET}.102\n"
    files = {"/etc/keepalived/keepalived.conf": definitions + text, "/etc/keepalived/node.conf": "$P=150\n"}
    found, left = instances("lb1", files)
    assert [each.address for each in found] == ["10.0.0.100/24", "10.0.0.101", "10.0.0.102"]
    assert found[0].priority == 150
    assert [(row.text, row.source.line) for row in left] == [("authentication", 17), ("notify", 23)]


def test_values_that_cannot_be_read_are_listed() -> None:
    text = "$LOOP=$LOOP\n" + TEXT.replace("PRIORITY", "$P\n advert_int $LOOP").replace("10.0.0.101", "$VIP")
    found, left = instances("lb1", {"/etc/keepalived/keepalived.conf": text.replace("51", "${_RANDOM 1 9}")})
    assert [(each.address, each.priority, each.interval, each.router_id) for each in found] == [
        ("10.0.0.100/24", 100, 1, 0)
    ]
    assert {"priority $P", "advert_int $LOOP", "$VIP"} <= {row.text for row in left}
