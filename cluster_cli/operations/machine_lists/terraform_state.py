"""Read machines from a Terraform state file, or from the output of `terraform show -json`."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import AddressValueError, IPv4Address
from typing import Any

from cluster_cli.operations.machine_lists.machine import ListedMachine
from cluster_cli.operations.machine_lists.notes import not_carried

# For each resource type, the attributes with the machine's private addresses and with its public address.
ADDRESS_ATTRIBUTES = {
    "aws_instance": ("private_ip", "public_ip"),
    "aws_spot_instance_request": ("private_ip", "public_ip"),
    "azurerm_linux_virtual_machine": ("private_ip_address", "public_ip_address"),
    "digitalocean_droplet": ("ipv4_address_private", "ipv4_address"),
    "google_compute_instance": ("network_interface.network_ip", "network_interface.access_config.nat_ip"),
    "hcloud_server": ("network.ip", "ipv4_address"),
    "libvirt_domain": ("network_interface.addresses", ""),
    "linode_instance": ("private_ip_address", "ip_address"),
    "openstack_compute_instance_v2": ("network.fixed_ip_v4", "access_ip_v4"),
    "proxmox_virtual_environment_vm": ("initialization.ip_config.ipv4.address ipv4_addresses", ""),
    "proxmox_vm_qemu": ("default_ipv4_address", ""),
    "vsphere_virtual_machine": ("default_ip_address guest_ip_addresses", ""),
    "vultr_instance": ("internal_ip", "main_ip"),
}
# The resources that give an address to a machine. For each type: the attribute with the machine's ID or private
# address, the attribute with the new address, and whether that is public.
ATTACHMENTS = {
    "aws_eip": ("instance", "public_ip", True),
    "aws_eip_association": ("instance_id", "public_ip", True),
    "hcloud_server_network": ("server_id", "ip", False),
    "openstack_compute_floatingip_associate_v2": ("instance_id", "floating_ip", True),
    "openstack_networking_floatingip_associate_v2": ("fixed_ip", "floating_ip", True),
    "openstack_networking_floatingip_v2": ("fixed_ip", "address", True),
}
MACHINE_TYPE = re.compile(
    r".*_(instances?|servers?|vm|machine|droplet|device|host|guest|node|lxc|container|linode|vps|instance_request"
    r"|instance_from_\w+|instance_group_manager|autoscaling_group|scale_set)(_v\d+)?"
)
NAME_ATTRIBUTES = "tags.Name name hostname label display_name"
USER_ATTRIBUTES = "admin_username ssh_user initialization.user_account.username"
DOCKER_BRIDGE = IPv4Address("172.17.0.1")  # guest agents report it, and it is the same on every machine
Index = int | str | None  # a number if the resource uses `count`, or a string key if it uses `for_each`
Attached = Mapping[tuple[str, str, bool], Sequence[str]]  # addresses by provider, machine, and whether public


@dataclass(frozen=True)
class Resource:
    """One instance of a resource. `unusable` says why it does not count, and is usually empty."""

    type: str
    label: str
    index: Index
    attributes: Mapping[str, Any]
    unusable: str

    @property
    def provider(self) -> str:
        """Return the prefix of the type, such as `aws`."""
        return self.type.partition("_")[0]


def read_machines(state: Mapping[str, Any]) -> list[ListedMachine]:
    """Return the machines in a Terraform state, including those that are left out.

    A resource that uses `count` or `for_each` has several instances, which can all have the same name. In that
    case, each instance's index is appended to its name, and the shared name becomes the name of a group.
    """
    found = list(resources(state))
    attached = attached_addresses(found)
    entries = [
        (to_machine(item, attached), item.index)
        for item in found
        if item.type in ADDRESS_ATTRIBUTES or MACHINE_TYPE.fullmatch(item.type)
    ]
    # A machine keeps its name while another instance is tainted or has no address.
    counts = Counter(name for name, _ in {(machine.name, index) for machine, index in entries})
    return [append_index(machine, index) if counts[machine.name] > 1 else machine for machine, index in entries]


def attached_addresses(found: Iterable[Resource]) -> Attached:
    """Return the addresses that separate resources give to machines."""
    attached: dict[tuple[str, str, bool], list[str]] = {}
    for item in found:
        if item.type in ATTACHMENTS and not item.unusable:
            owner, address, is_public = ATTACHMENTS[item.type]
            for machine in strings(item.attributes, owner):
                attached.setdefault((item.provider, machine, is_public), []).extend(
                    strings(item.attributes, address)
                )
    return attached


def to_machine(item: Resource, attached: Attached) -> ListedMachine:
    """Return the machine that a resource describes."""
    machine = ListedMachine([*strings(item.attributes, NAME_ATTRIBUTES), item.label][0], "", groups=(item.label,))
    if item.unusable or item.type not in ADDRESS_ATTRIBUTES:
        return replace(machine, left_out=item.unusable or f"the resource type {item.type} is not supported")
    private_paths, public_paths = ADDRESS_ATTRIBUTES[item.type]
    ids = strings(item.attributes, "id")

    def given(owners: Sequence[str], is_public: bool) -> list[str]:
        return [address for owner in owners for address in attached.get((item.provider, owner, is_public), ())]

    private = ipv4_addresses([*strings(item.attributes, private_paths), *given(ids, False)])
    public = ipv4_addresses([*given([*ids, *private], True), *strings(item.attributes, public_paths)])
    if not private and not public:
        return replace(machine, left_out="the state has no IPv4 address for it; start it, then refresh the state")
    if private[1:]:
        why = f"its first address, {private[0]}, is used"
        machine = machine.with_notes(*(not_carried(f"the address {other}", why) for other in private[1:]))
    user = [*strings(item.attributes, USER_ATTRIBUTES), ""][0]
    return replace(machine, host=(public or private)[0], address=[*private, ""][0], user=user)


def ipv4_addresses(texts: Iterable[str]) -> list[str]:
    """Return the distinct IPv4 addresses among the texts at which another machine can connect."""
    found = []
    for text in texts:
        try:
            address = IPv4Address(text.partition("/")[0].strip())
        except AddressValueError:
            continue
        if not (
            address.is_loopback or address.is_link_local or address.is_unspecified or address == DOCKER_BRIDGE
        ):
            found.append(str(address))
    return list(dict.fromkeys(found))


def append_index(machine: ListedMachine, index: Index) -> ListedMachine:
    """Return the machine with the index appended to its name. If the index is None, return it unchanged."""
    if index is None:
        return machine
    groups = tuple(dict.fromkeys((*machine.groups, machine.name)))
    return replace(machine, name=f"{machine.name}-{index}", groups=groups)


def resources(state: Mapping[str, Any]) -> Iterator[Resource]:
    """Yield each instance of each resource in a state or in `terraform show -json`."""
    for resource in state.get("resources") or ():
        for instance in resource.get("instances") or ():
            yield to_resource({**resource, **instance}, "index_key", "attributes")
    modules = [(state.get("values") or {}).get("root_module") or {}]
    for module in modules:
        modules += module.get("child_modules") or ()
        yield from (to_resource(resource, "index", "values") for resource in module.get("resources") or ())


def to_resource(row: Mapping[str, Any], index_key: str, attributes_key: str) -> Resource:
    """Return the resource in a row. The two formats differ in the keys of the index and the attributes."""
    unusable = ""
    if row.get("mode") != "managed":
        unusable = "it is a data source, which this state does not manage"
    elif row.get("deposed") or row.get("deposed_key"):
        unusable = "this old instance is deposed, so Terraform will destroy it"
    elif row.get("status") == "tainted" or row.get("tainted"):
        unusable = "it is tainted, so Terraform will replace it; apply or untaint it first"
    return Resource(
        str(row["type"]), str(row["name"]), row.get(index_key), row.get(attributes_key) or {}, unusable
    )


def strings(attributes: Any, paths: str) -> list[str]:
    """Return the texts and numbers at dotted paths, which are separated by spaces. Lists are searched."""
    return [text for path in paths.split() for text in strings_at(attributes, path.split(".")) if text]


def strings_at(value: Any, keys: Sequence[str]) -> Iterator[str]:
    """Yield the texts and numbers below these keys."""
    if isinstance(value, list):
        for item in value:
            yield from strings_at(item, keys)
    elif keys and isinstance(value, dict):
        yield from strings_at(value.get(keys[0]), keys[1:])
    elif not keys and isinstance(value, str | int | float):
        yield f"{value:.0f}" if isinstance(value, float) else str(value)
