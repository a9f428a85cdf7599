"""Derive from the section `san` which node uses which LUN, and the names by which they find each other."""

import hashlib
import zlib

from cluster_cli.topology.addresses import NetworkName, cluster_addresses, separate_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.san import Lun, LunMount, San, lun_device

DATA = "/var/lib/cluster-san"
UNIT, TARGET_UNIT, METRICS_UNIT = "cluster-san", "rtslib-fb-targetctl", "cluster-san-metrics"
LIO_PREFIX = "36001405"  # LIO's WWIDs continue with the first 25 digits of the LUN's serial number
MAX_NUMBER = 255  # the limit of rtslib


def users_of(topology: Topology, lun: Lun) -> tuple[str, ...]:
    """Return the nodes that may reach a LUN."""
    return (lun.mount.node,) if lun.mount else topology.pacemaker.nodes if topology.pacemaker else ()


def luns_on(topology: Topology, node: str) -> dict[str, Lun]:
    """Return the LUNs that a node may reach."""
    luns = topology.san.luns if topology.san else {}
    return {name: lun for name, lun in luns.items() if node in users_of(topology, lun)}


def mounts_on(topology: Topology, node: str) -> dict[str, LunMount]:
    """Return the mounts of a node's own LUNs, by the name of the LUN."""
    return {name: lun.mount for name, lun in luns_on(topology, node).items() if lun.mount}


def initiators(topology: Topology) -> tuple[str, ...]:
    """Return the nodes that log in."""
    luns = topology.san.luns.values() if topology.san else ()
    users = {node for lun in luns for node in users_of(topology, lun)}
    return tuple(node for node in topology.nodes if node in users)


def target_node(topology: Topology) -> str | None:
    """Return the node on which `cluster` sets up the target, if it does."""
    return topology.san.target.node if topology.san and topology.san.target else None


def groups_on(topology: Topology, name: str) -> list[str]:
    """Return the groups of Pacemaker that mount a LUN."""
    devices = topology.pacemaker.lun_devices if topology.pacemaker else {}
    return [group for group, device in devices.items() if device == lun_device(name)]


def sbd_disks(topology: Topology) -> tuple[str, ...]:
    """Return the disks of sbd."""
    sbd = topology.pacemaker.fencing.sbd if topology.pacemaker else None
    return sbd.disks if sbd else ()


def address_on(topology: Topology, node: str, network: NetworkName) -> str:
    """Return a node's address on a network; empty if it is not on that network."""
    addresses = cluster_addresses(topology) if network == "cluster" else separate_addresses(topology, network)
    return str(addresses.get(node, ""))


def portals(topology: Topology, san: San) -> list[str]:
    """Return the target's address on each path."""
    if san.target:
        return [address_on(topology, san.target.node, network) for network in san.target.networks]
    return [str(address) for address in san.array.portals] if san.array else []


def target_name(topology: Topology, san: San) -> str:
    """Return the iSCSI name of the target."""
    return san.array.iqn if san.array else f"iqn.2003-01.org.linux-iscsi:{topology.name}"


def initiator_name(topology: Topology, san: San, node: str) -> str:
    """Return the iSCSI name with which a node logs in."""
    return san.initiators.get(node, f"iqn.2005-03.org.open-iscsi:{topology.name}.{node}")


def serial(topology: Topology, name: str) -> str:
    """Return the serial number of a LUN of the cluster's target."""
    return hashlib.sha256(f"{topology.name}/{name}".encode()).hexdigest()[:25]


def wwid(topology: Topology, name: str, lun: Lun) -> str:
    """Return the worldwide ID of a LUN, as multipath writes it."""
    return lun.wwid or LIO_PREFIX + serial(topology, name)


def number(name: str) -> int:
    """Return the number of a LUN of the cluster's target. Were it to shift, a node would write to another LUN."""
    return zlib.crc32(name.encode()) % MAX_NUMBER + 1
