"""Describe a clone of a template: its size, its network card, its mark, and the settings for cloud-init."""

import base64
import json
from typing import Any
from uuid import UUID, uuid5

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.virtual import cloud_init
from cluster_cli.providers.virtual.order import Order

MAC_PREFIX = "00:50:56"
MARK_KEY, HOST_KEY = "cluster.mark", "guestinfo.cluster.hostkey"
DISKS_KEY = "cluster.disks"  # the device keys of the disks that a machine got from its template
# Every user of a machine can read its guestinfo, so no private key goes there. The machine reports its public key.
REPORT_HOST_KEY = (
    f'vmware-rpctool "info-set {HOST_KEY} $(cut -d" " -f1,2 /etc/ssh/ssh_host_ed25519_key.pub)" || true'
)


def extra_settings(order: Order) -> dict[str, str]:
    """Return the mark, and what cloud-init's data source VMware reads."""
    network = cloud_init.network_config(order, order.mac_address(MAC_PREFIX))
    documents = {
        "metadata": json.dumps({**cloud_init.meta_data(order), "network": network}),
        "userdata": cloud_init.user_data(order, {"runcmd": [REPORT_HOST_KEY]}),
    }
    settings = {MARK_KEY: order.mark.to_json(), HOST_KEY: "unknown"}  # the template may have a key of its own
    for name, text in documents.items():
        settings[f"guestinfo.{name}"] = base64.b64encode(text.encode()).decode()
        settings[f"guestinfo.{name}.encoding"] = "base64"
    return settings


def instance_uuid(owner: str, node: str) -> str:
    """Return the UUID of a node's machine in vCenter. A renamed machine keeps it, and a copy gets another."""
    return str(uuid5(UUID(owner), node))


def added_disks(vim: Any, machine: Any, own_keys: str) -> list[Any]:
    """Return the disks that others have attached to a machine, or have moved out of its directory.

    Args:
        own_keys: The machine's setting DISKS_KEY. Without it, only the first disk is from the template.
    """
    disks = [device for device in machine.config.hardware.device if isinstance(device, vim.vm.device.VirtualDisk)]
    keys = own_keys.split() or [str(disk.key) for disk in disks[:1]]
    folder = machine.config.files.vmPathName.rpartition("/")[0]
    return [
        disk for disk in disks if str(disk.key) not in keys or disk.backing.fileName.rpartition("/")[0] != folder
    ]


def config_spec(vim: Any, order: Order, template: Any, network: Any) -> Any:
    """Return all that makes the clone differ from its template."""
    devices = template.config.hardware.device
    disks = [device for device in devices if isinstance(device, vim.vm.device.VirtualDisk)]
    cards = [device for device in devices if isinstance(device, vim.vm.device.VirtualEthernetCard)]
    if not disks or not cards:
        message, hint = "the template needs a disk and a network card", "add what it lacks"
        raise ClusterError(message, where=order.image, hint=hint)
    edited = [connect_card(vim, cards[0], network, order.mac_address(MAC_PREFIX))]
    if disks[0].capacityInKB < order.disk << 10:
        disks[0].capacityInKB, disks[0].capacityInBytes = order.disk << 10, order.disk << 20
        edited.append(disks[0])
    settings = extra_settings(order) | {DISKS_KEY: " ".join(str(disk.key) for disk in disks)}
    return vim.vm.ConfigSpec(
        instanceUuid=instance_uuid(order.mark.owner, order.node),
        numCPUs=order.cpus,
        numCoresPerSocket=1,  # the template's number might not divide `cpus`
        memoryMB=order.memory,
        annotation=f"Node {order.node}, created by `cluster`. Do not rename it.",
        extraConfig=[vim.option.OptionValue(key=key, value=value) for key, value in settings.items()],
        deviceChange=[vim.vm.device.VirtualDeviceSpec(operation="edit", device=device) for device in edited],
    )


def connect_card(vim: Any, card: Any, network: Any, mac_address: str) -> Any:
    """Return the network card, connected to a standard or distributed port group."""
    kinds = vim.vm.device.VirtualEthernetCard
    if isinstance(network, vim.dvs.DistributedVirtualPortgroup):
        switch = network.config.distributedVirtualSwitch
        port = vim.dvs.PortConnection(portgroupKey=network.key, switchUuid=switch.uuid)
        card.backing = kinds.DistributedVirtualPortBackingInfo(port=port)
    else:
        card.backing = kinds.NetworkBackingInfo(network=network, deviceName=network.name)
    card.addressType, card.macAddress = "manual", mac_address
    card.connectable = vim.vm.device.VirtualDevice.ConnectInfo(startConnected=True, allowGuestControl=True)
    return card
