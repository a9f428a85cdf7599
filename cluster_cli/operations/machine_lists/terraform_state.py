"""Read machines from a Terraform state file, or from the output of `terraform show -json`."""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from cluster_cli.operations.machine_lists.machine import Listed

# For each resource type, the attributes with the machine's private address and with its public address.
ADDRESSES = {
    "aws_instance": ("private_ip", "public_ip"),
    "azurerm_linux_virtual_machine": ("private_ip_address", "public_ip_address"),
    "digitalocean_droplet": ("ipv4_address_private", "ipv4_address"),
    "google_compute_instance": ("network_interface.network_ip", "network_interface.access_config.nat_ip"),
    "hcloud_server": ("network.ip", "ipv4_address"),
    "libvirt_domain": ("network_interface.addresses", ""),
    "linode_instance": ("private_ip_address", "ip_address"),
    "openstack_compute_instance_v2": ("network.fixed_ip_v4", "access_ip_v4"),
    "proxmox_vm_qemu": ("default_ipv4_address", ""),
    "vsphere_virtual_machine": ("default_ip_address", ""),
    "vultr_instance": ("internal_ip", "main_ip"),
}
NAMES = ("tags.Name", "name", "hostname", "label")
Index = int | str | None  # of an instance: a number with `count`, a key with `for_each`


def machines(state: Mapping[str, Any]) -> list[Listed]:
    """Return the machines of a state that have an address.

    Instances of `count` or `for_each` that share a name get their index as a suffix, and the name as a group.
    """
    found = []
    for kind, label, index, attributes in resources(state):
        own, outside = (value(attributes, path) for path in ADDRESSES.get(kind, ("", "")))
        if own or outside:
            name = next(filter(None, (value(attributes, path) for path in NAMES)), label)
            found.append((Listed(name, outside or own, own, groups=(label,)), index))
    counts = Counter(each.name for each, _ in found)
    return [numbered(each, index) if counts[each.name] > 1 else each for each, index in found]


def numbered(machine: Listed, index: Index) -> Listed:
    """Return a machine with its index in its name. Without an index, it is unchanged."""
    if index is None:
        return machine
    groups = tuple(dict.fromkeys((*machine.groups, machine.name)))
    return replace(machine, name=f"{machine.name}-{index}", groups=groups)


def resources(state: Mapping[str, Any]) -> Iterator[tuple[str, str, Index, Mapping[str, Any]]]:
    """Yield the type, name, index and attributes of each resource in a state or in `terraform show -json`."""
    for each in state.get("resources", ()):
        for instance in each.get("instances", ()) if each.get("mode") == "managed" else ():
            yield each["type"], each["name"], instance.get("index_key"), instance.get("attributes") or {}
    modules = [state.get("values", {}).get("root_module", {})]
    while modules:
        module = modules.pop(0)
        modules += module.get("child_modules", ())
        for each in module.get("resources", ()):
            if each.get("mode") == "managed":
                yield each["type"], each["name"], each.get("index"), each.get("values") or {}


def value(attributes: Any, path: str) -> str:
    """Return the first string at a dotted path, or "" if there is none. In a list, each item is searched."""
    if isinstance(attributes, list):
        return next(filter(None, (value(each, path) for each in attributes)), "")
    if not path:
        return attributes if isinstance(attributes, str) else ""
    first, _, rest = path.partition(".")
    return value(attributes.get(first), rest) if isinstance(attributes, dict) else ""
