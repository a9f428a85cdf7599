#!/usr/bin/python
"""Gather the few facts that the roles use."""

from __future__ import annotations

import json
import os
import platform
from typing import Any

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = r"""
module: node_facts
short_description: Gather the few facts that the roles use
description:
  - The strategy C(accelerated) runs this module instead of C(setup), because C(setup) sends about a hundred Python
    modules to each node.
  - The facts have the same names as those of C(setup). The virtualization facts identify containers, but not
    virtual machines.
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Gather facts
  cluster.core.node_facts:
"""

RETURN = r"""# only facts"""

CONTAINER = "/run/systemd/container"  # systemd writes the name of the container manager here
KNOWN_CONTAINER_TYPES = ("lxc", "openvz", "podman", "wsl")  # `setup` reports most other types as "container"
EXTERNAL_ADDRESS = "192.0.2.1"  # from RFC 5737; used only for a route lookup, so no packet is sent
Facts = dict[str, Any]


def run_ip(module: AnsibleModule, *args: str) -> list[Facts]:
    """Return the output of ip(8). Return [] if ip is missing or fails, for example because there is no route."""
    if not (program := module.get_bin_path("ip")):
        return []
    rc, out, _ = module.run_command([program, "-json", *args])
    return json.loads(out) if rc == 0 else []


def interface_facts(link: Facts) -> Facts:
    """Return the name and addresses of an entry of `ip address`."""
    ipv4, ipv6 = (
        [{"address": info["local"]} for info in link["addr_info"] if info["family"] == family]
        for family in ("inet", "inet6")
    )
    return {"device": link["ifname"], "ipv4": ipv4[0] if ipv4 else {}, "ipv4_secondaries": ipv4[1:], "ipv6": ipv6}


def network_facts(module: AnsibleModule) -> Facts:
    """Return the interfaces, and the source address of the default route."""
    sources = [
        route["prefsrc"] for route in run_ip(module, "-4", "route", "get", EXTERNAL_ADDRESS) if "prefsrc" in route
    ]
    links = {link["ifname"].replace("-", "_"): interface_facts(link) for link in run_ip(module, "address")}
    return links | {"default_ipv4": {"address": sources[0]} if sources else {}}


def virtualization_facts() -> Facts:
    """Return the kind of container that this node is, if it is one."""
    if not os.path.exists(CONTAINER):
        return {"virtualization_role": "NA", "virtualization_type": "NA"}
    with open(CONTAINER, encoding="utf-8") as file:
        name = file.read().strip()
    return {
        "virtualization_role": "guest",
        "virtualization_type": name if name in KNOWN_CONTAINER_TYPES else "container",
    }


def major_version() -> str:
    """Return the major version of the distribution; "n/a" for a rolling release."""
    with open("/etc/os-release", encoding="utf-8") as file:
        fields = dict(line.strip().split("=", 1) for line in file if "=" in line)
    return fields.get("VERSION_ID", "n/a").strip("\"'").partition(".")[0]


def main() -> None:
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    names = {"hostname": platform.node().partition(".")[0], "distribution_major_version": major_version()}
    facts = network_facts(module) | virtualization_facts() | names
    module.exit_json(ansible_facts={f"ansible_{name}": value for name, value in facts.items()})


if __name__ == "__main__":
    main()
