"""Each machine of a Terraform state becomes a valid node, or is named with the reason."""

import json
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError

from .conftest import Import


def resource(kind: str, instance: dict[str, Any] | None = None, /, **attributes: Any) -> dict[str, Any]:
    instances = [{"attributes": attributes, **(instance or {})}]
    return {"mode": "managed", "type": kind, "name": "main", "instances": instances}


def state(*resources: Any) -> str:
    return json.dumps({"version": 4, "terraform_version": "1.9.5", "resources": resources})


def test_addresses_from_other_resources_are_used(imported: Import) -> None:
    text = state(
        resource("hcloud_server", id="1", name="lb1", ipv4_address="203.0.113.11", network=[]),
        resource("hcloud_server", id="2", name="db1", ipv4_address="", network=[]),
        resource("hcloud_server_network", server_id=1, ip="10.0.0.11"),
        resource("hcloud_server_network", server_id=2.0, ip="10.0.0.21"),
        resource("aws_instance", id="i-1", tags={"Name": "web1"}, private_ip="10.0.0.31", public_ip=""),
        resource("aws_eip", instance="i-1", public_ip="203.0.113.31"),
    )
    assert imported(text).nodes == {
        "lb1": {"address": "10.0.0.11", "ssh": {"host": "203.0.113.11"}},
        "db1": {"address": "10.0.0.21"},
        "web1": {"address": "10.0.0.31", "ssh": {"host": "203.0.113.31"}},
    }


def test_the_first_usable_ipv4_address_is_used(imported: Import) -> None:
    addresses = [["127.0.0.1"], ["172.17.0.1"], ["10.0.0.2"], ["10.1.0.2"]]
    result = imported(
        state(
            resource("libvirt_domain", name="web1", network_interface=[{"addresses": ["fe80::1", "10.0.0.1"]}]),
            resource("proxmox_virtual_environment_vm", name="web2", ipv4_addresses=addresses),
        )
    )
    assert result.nodes == {"web1": {"address": "10.0.0.1"}, "web2": {"address": "10.0.0.2"}}
    assert "web2: the address 10.1.0.2 is not carried over" in result.notes


def test_machines_that_are_left_out_are_named(imported: Import) -> None:
    result = imported(
        state(
            resource("aws_instance", name="web1", private_ip="10.0.0.1"),
            resource("aws_instance", {"deposed": "00000001"}, name="web1", private_ip="10.0.0.2"),
            resource("aws_instance", {"status": "tainted"}, name="web2", private_ip="10.0.0.3"),
            resource("libvirt_domain", name="off", network_interface=[{"addresses": []}]),
            resource("scaleway_instance_server", name="paris"),
            resource("aws_vpc", name="network"),
        )
    )
    assert result.nodes == {"web1": {"address": "10.0.0.1"}}
    left_out = dict(line.split(": left out: ") for line in result.notes.splitlines() if "left out" in line)
    reasons = {"web1": "deposed", "web2": "tainted", "off": "no IPv4 address", "paris": "not supported"}
    assert len(left_out) == len(reasons)
    assert all(reason in left_out[f"note: {name}"] for name, reason in reasons.items())


def test_the_output_of_terraform_show_is_read(imported: Import) -> None:
    rows = [
        {
            "mode": "managed",
            "type": "aws_instance",
            "name": "web",
            "values": {"private_ip": f"10.0.0.{i}"},
            **extra,
        }
        for i, extra in (
            (1, {"index": 0}),
            (2, {"index": 1, "tainted": True}),
            (3, {"index": 0, "deposed_key": "a"}),
        )
    ]
    text = json.dumps(
        {"terraform_version": "1.9.5", "values": {"root_module": {"child_modules": [{"resources": rows}]}}}
    )
    assert imported(text).nodes == {"web-0": {"address": "10.0.0.1"}}


def test_a_name_cannot_add_lines(imported: Import) -> None:
    machine = resource("aws_instance", name="web\nprovider: podman", private_ip="10.0.0.1")
    assert list(imported(state({**machine, "name": "main\nname: other"})).nodes) == ["web-provider-podman"]


@pytest.mark.parametrize(
    ("text", "why"),
    [
        (state(resource("aws_instance"))[:-9], "not valid JSON"),
        (state(5), "do not have the form"),
        (state(resource("aws_instance", name="off")), "off: left out"),
        ('{"terraform_version": "0.11.14", "modules": []}', "predates"),
        ('{"encrypted_data": "AAAA"}', "encrypted"),
    ],
)
def test_an_unusable_state_is_refused_with_the_reason(imported: Import, text: str, why: str) -> None:
    with pytest.raises(ClusterError, match=why):
        imported(text)
