"""Read machines from a Terraform state file, or from the output of `terraform show -json`."""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from cluster_cli.operations.machine_lists.machine import ListedMachine

# For each resource type, the attributes with the machine's private address and with its public address.
ADDRESS_ATTRIBUTES = {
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
NAME_ATTRIBUTES = ("tags.Name", "name", "hostname", "label")
Index = int | str | None  # a number if the resource uses `count`, or a string key if it uses `for_each`


def read_machines(state: Mapping[str, Any]) -> list[ListedMachine]:
    """Return the machines in a Terraform state. Machines without an address are skipped.

    A resource that uses `count` or `for_each` has several instances, which can all have the same name. In that
    case, each instance's index is appended to its name, and the shared name becomes the name of a group.
    """
    entries = []
    for resource_type, label, index, attributes in resources(state):
        private_ip, public_ip = (
            string_at_path(attributes, path) for path in ADDRESS_ATTRIBUTES.get(resource_type, ("", ""))
        )
        if private_ip or public_ip:
            name = next(filter(None, (string_at_path(attributes, path) for path in NAME_ATTRIBUTES)), label)
            entries.append((ListedMachine(name, public_ip or private_ip, private_ip, groups=(label,)), index))
    counts = Counter(machine.name for machine, _ in entries)
    return [append_index(machine, index) if counts[machine.name] > 1 else machine for machine, index in entries]


def append_index(machine: ListedMachine, index: Index) -> ListedMachine:
    """Return the machine with the index appended to its name. If the index is None, return it unchanged."""
    if index is None:
        return machine
    groups = tuple(dict.fromkeys((*machine.groups, machine.name)))
    return replace(machine, name=f"{machine.name}-{index}", groups=groups)


def resources(state: Mapping[str, Any]) -> Iterator[tuple[str, str, Index, Mapping[str, Any]]]:
    """Yield the type, name, index and attributes of each resource in a state or in `terraform show -json`."""
    for resource in state.get("resources", ()):
        for instance in resource.get("instances", ()) if resource.get("mode") == "managed" else ():
            yield resource["type"], resource["name"], instance.get("index_key"), instance.get("attributes") or {}
    modules = [state.get("values", {}).get("root_module", {})]
    while modules:
        module = modules.pop(0)
        modules += module.get("child_modules", ())
        for resource in module.get("resources", ()):
            if resource.get("mode") == "managed":
                yield resource["type"], resource["name"], resource.get("index"), resource.get("values") or {}


def string_at_path(attributes: Any, path: str) -> str:
    """Return the first string at a dotted path, or "" if there is none. In a list, each item is searched."""
    if isinstance(attributes, list):
        return next(filter(None, (string_at_path(item, path) for item in attributes)), "")
    if not path:
        return attributes if isinstance(attributes, str) else ""
    first, _, rest = path.partition(".")
    return string_at_path(attributes.get(first), rest) if isinstance(attributes, dict) else ""
