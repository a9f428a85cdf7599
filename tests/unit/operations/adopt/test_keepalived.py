"""Typical keepalived configurations are translated to virtual IPs of a topology."""

from ipaddress import IPv4Network

from cluster_cli.operations.adopt.keepalived import parse_instances, virtual_ips
from cluster_cli.operations.adopt.source import strip_sources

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
    addresses = []
    for node, priority in (("lb1", "100"), ("lb2", "150")):
        rows, listed = parse_instances(
            node, {"/etc/keepalived/keepalived.conf": TEXT.replace("PRIORITY", priority)}
        )
        assert [(row.text, row.source.line) for row in listed] == [("authentication", 13), ("notify", 19)]
        addresses += rows
    assert strip_sources(virtual_ips(addresses, IPv4Network("10.0.0.0/24"))) == [
        {"address": "10.0.0.100", "prefix": 24, "prefer": "lb2", "router_id": 51},
        {"address": "10.0.0.101", "prefix": 32, "prefer": "lb2"},
    ]


def test_custom_failover_conditions_are_listed() -> None:
    text = TEXT.replace("/usr/bin/killall -0 haproxy", "/usr/local/bin/gateway-answers")
    text = text.replace("global_defs {", "global_defs { notification_email { ops@example.com }\n")
    text = text.replace("10.0.0.101", "10.0.0.101 label eth0:1").replace("PRIORITY", "100")
    _, listed = parse_instances("lb1", {"/etc/keepalived/keepalived.conf": text})
    assert [row.text for row in listed] == [
        "notification_email",
        "vrrp_script alive",
        "authentication",
        "notify",
        "10.0.0.101 label eth0:1",
    ]


def test_an_address_in_another_network_keeps_its_interface() -> None:
    addresses, _ = parse_instances("lb1", {"/etc/keepalived/keepalived.conf": TEXT.replace("PRIORITY", "100")})
    assert strip_sources(virtual_ips(addresses, IPv4Network("192.168.0.0/24")))[0]["interface"] == "eth0"


def test_parameters_are_replaced_by_their_values() -> None:
    text = TEXT.replace("PRIORITY", "$P").replace("10.0.0.100/24", "${NET}.100/24").replace("10.0.0.101", "$MORE")
    definitions = "$NET=10.0.0 # office\n$MORE= \\\n  ${NET}.101 \\\n  ${NET}.102\n"
    files = {"/etc/keepalived/keepalived.conf": definitions + text, "/etc/keepalived/node.conf": "$P=150\n"}
    addresses, listed = parse_instances("lb1", files)
    assert [vip.address for vip in addresses] == ["10.0.0.100/24", "10.0.0.101", "10.0.0.102"]
    assert addresses[0].priority == 150
    assert [(row.text, row.source.line) for row in listed] == [("authentication", 17), ("notify", 23)]


def test_values_that_cannot_be_read_are_listed() -> None:
    text = "$LOOP=$LOOP\n" + TEXT.replace("PRIORITY", "$P\n advert_int $LOOP").replace("10.0.0.101", "$VIP")
    addresses, listed = parse_instances(
        "lb1", {"/etc/keepalived/keepalived.conf": text.replace("51", "${_RANDOM 1 9}")}
    )
    assert [(vip.address, vip.priority, vip.interval, vip.router_id) for vip in addresses] == [
        ("10.0.0.100/24", 100, 1, 0)
    ]
    assert {"priority $P", "advert_int $LOOP", "$VIP"} <= {row.text for row in listed}


def test_an_apostrophe_is_an_ordinary_character() -> None:
    text = "vrrp_instance a {\n authentication { auth_pass it's4me }\n virtual_ipaddress { 10.0.0.100 }\n}\n"
    instances, notes = parse_instances("lb1", {"/etc/keepalived/keepalived.conf": text})
    assert [instance.ip for instance in instances] == ["10.0.0.100"]
    assert "4me" not in str(notes)
