"""The module `node_facts` gives the roles the same facts as Ansible's `setup` module."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.cluster.core.plugins.modules import node_facts

ADDRESSES = [
    {"family": "inet", "local": "10.0.0.5"},
    {"family": "inet", "local": "10.0.0.100", "secondary": True},
    {"family": "inet6", "local": "fd00::5"},
]
LINKS = [{"ifname": "br-lan", "addr_info": ADDRESSES}, {"ifname": "eth1", "addr_info": []}]


def fake_module(route):
    def run_command(args):
        data = route if "route" in args else LINKS
        return (0, json.dumps(data), "") if data else (2, "", "Network is unreachable")

    return SimpleNamespace(get_bin_path=str, run_command=run_command)


def test_interfaces_have_all_their_addresses():
    assert node_facts.network_facts(fake_module([{"dev": "br-lan", "prefsrc": "10.0.0.5"}])) == {
        "br_lan": {
            "device": "br-lan",
            "ipv4": {"address": "10.0.0.5"},
            "ipv4_secondaries": [{"address": "10.0.0.100"}],
            "ipv6": [{"address": "fd00::5"}],
        },
        "eth1": {"device": "eth1", "ipv4": {}, "ipv4_secondaries": [], "ipv6": []},
        "default_ipv4": {"address": "10.0.0.5"},
    }


def test_a_node_needs_no_default_route():
    assert node_facts.network_facts(fake_module(None))["default_ipv4"] == {}


@pytest.mark.parametrize(
    ("manager", "role", "kind"), [("", "NA", "NA"), ("podman", "guest", "podman"), ("oci", "guest", "container")]
)
def test_containers_are_detected(tmp_path, monkeypatch, manager, role, kind):
    monkeypatch.setattr(node_facts, "CONTAINER", tmp_path / "container")
    if manager:
        (tmp_path / "container").write_text(f"{manager}\n")
    assert node_facts.virtualization_facts() == {"virtualization_role": role, "virtualization_type": kind}
