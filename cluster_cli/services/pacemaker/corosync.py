"""Compute Corosync's members, links, ports and certificates."""

import zlib
from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.declarations import Certificate, Listener
from cluster_cli.topology.addresses import NetworkName, address_texts, cluster_addresses, traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Pacemaker
from cluster_cli.topology.sources import node_sources

KEY = "corosync_key"
FIRST_PORT, DEVICE_PORT = 5405, 5403
DEVICE_NAME = "quorum-device"  # the name of its certificate, and in its certificate
# A running Corosync cannot renumber its links, so each network has a fixed number.
LINK_NUMBERS: dict[NetworkName, int] = {"cluster": 0, "management": 1, "storage": 2, "service": 3, "compute": 4}
MAX_NODE_ID = 65535


def node_id(node: str) -> int:
    """Return a member's ID. It depends only on the name, so it survives changes of the list and the address."""
    return zlib.crc32(node.encode()) % MAX_NODE_ID + 1


def device_timeouts(pacemaker: Pacemaker) -> tuple[int, int]:
    """Return how many milliseconds members wait for the quorum device: normally, and when members change."""
    return 2 * pacemaker.token, 4 * pacemaker.token


def corosync_vars(topology: Topology, pacemaker: Pacemaker) -> dict[str, Any]:
    """Return the variables of the role `corosync`."""
    members = [
        {
            "name": name,
            "id": node_id(name),
            "addresses": {
                str(LINK_NUMBERS[link]): address_texts(topology, link)[name] for link in pacemaker.links
            },
        }
        for name in pacemaker.nodes
    ]
    variables = {
        "corosync_cluster": topology.name,
        "corosync_members": members,
        "corosync_links": [LINK_NUMBERS[link] for link in pacemaker.links],
        "corosync_token_milliseconds": pacemaker.token,
        "corosync_secret": KEY,
        "corosync_realtime": not topology.traits.chooses_kernels,
        "corosync_config": pacemaker.corosync_config or "",
    }
    if pacemaker.quorum_device:
        variables |= {
            "corosync_quorum_device": address_texts(topology, "cluster")[pacemaker.quorum_device],
            "corosync_device_milliseconds": list(device_timeouts(pacemaker)),
            "corosync_certificate": folder("corosync"),
            "corosync_authority": CA_FILE,
        }
    return variables


def device_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of the role `quorum_device`."""
    return {
        "quorum_device_address": address_texts(topology, "cluster")[node],
        "quorum_device_certificate": folder(DEVICE_NAME),
        "quorum_device_authority": CA_FILE,
    }


def listeners(topology: Topology, pacemaker: Pacemaker) -> Iterator[Listener]:
    """Yield the ports of the links and of the quorum device. Only members may connect."""
    for link in pacemaker.links:
        addresses, sources = traffic_addresses(topology, link), node_sources(topology, pacemaker.nodes, link)
        for node in pacemaker.nodes:
            port = FIRST_PORT + LINK_NUMBERS[link]
            yield Listener(("pacemaker",), node, port, "Corosync", "corosync", sources, addresses.get(node), "udp")
    if node := pacemaker.quorum_device or "":
        sources, address = node_sources(topology, pacemaker.nodes), cluster_addresses(topology).get(node)
        path = ("pacemaker", "quorum_device")
        yield Listener(path, node, DEVICE_PORT, "quorum device", "corosync-qnetd", sources, address)


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificates for the quorum device, which expects the cluster's name in those of the members."""
    if (pacemaker := topology.pacemaker) and pacemaker.quorum_device:
        if node in pacemaker.nodes:
            yield Certificate("corosync", names=(topology.name,), usage="client")
        elif node == pacemaker.quorum_device:
            yield Certificate(DEVICE_NAME, names=(DEVICE_NAME,))
