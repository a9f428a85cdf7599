"""Define separate networks, and the network interfaces of existing machines.

A separate network carries one kind of traffic and is named after that kind, such as `management`.
`traffic_addresses` in addresses.py returns each node's address for a kind of traffic. If that kind has no separate
network, the address is on the cluster's main network.
"""

from typing import Annotated, Literal

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import Address, Interface, InterfaceAddress, NodeName, Subnet

SeparateNetworkName = Literal["management", "service", "storage", "compute"]
BondMode = Literal[
    "active-backup", "802.3ad", "balance-alb", "balance-rr", "balance-tlb", "balance-xor", "broadcast"
]
Mtu = Annotated[int, Field(ge=576, le=9216, strict=True)]
VlanId = Annotated[int, Field(ge=1, le=4094, strict=True)]


class SeparateNetwork(Model):
    """A network for one kind of traffic, in addition to the cluster's network."""

    subnet: Subnet = Field(description="Subnet in CIDR notation. In a lab, the network has its own bridge.")
    nodes: tuple[NodeName, ...] = Field(
        default=(),
        description="Nodes on the network. Default in a lab: all nodes. Default otherwise: the nodes that have "
        "an address in this network.",
    )
    trusted: bool = Field(
        default=False,
        description="Whether nobody but you can read or send packets in this network. DRBD and iSCSI then use no "
        "IPsec in it.",
    )


class Networks(Model):
    """Separate networks, each for one purpose."""

    management: SeparateNetwork | None = Field(
        default=None, description="Network for SSH, Ansible and statistics pages."
    )
    service: SeparateNetwork | None = Field(
        default=None, description="Network for clients: frontends, virtual IPs, and VRRP between load balancers."
    )
    storage: SeparateNetwork | None = Field(
        default=None, description="Network for all traffic of Ceph, and for the replication of DRBD."
    )
    compute: SeparateNetwork | None = Field(
        default=None, description="Network for MPI between compute nodes, such as IP over InfiniBand."
    )


class Addresses(Model):
    """A node's addresses on the separate networks. Default in a lab: assigned automatically."""

    management: Address | None = Field(default=None, description="Address on the management network.")
    service: Address | None = Field(default=None, description="Address on the service network.")
    storage: Address | None = Field(default=None, description="Address on the storage network.")
    compute: Address | None = Field(default=None, description="Address on the compute network.")


class NodeInterface(Model):
    """A network interface of an existing machine. It is a physical interface, a bond or a VLAN."""

    bond: tuple[Interface, ...] = Field(default=(), description="Physical interfaces that form the bond.")
    mode: BondMode | None = Field(
        default=None,
        description="Bonding mode. The mode `802.3ad` must also be configured on the switch. Default: "
        "`active-backup`.",
    )
    vlan: VlanId | None = Field(default=None, description="VLAN ID.")
    link: Interface | None = Field(default=None, description="Interface that carries the VLAN.")
    network: Literal["cluster", SeparateNetworkName] | None = Field(
        default=None,
        description="Network to which the interface is connected. The interface gets the node's address in that "
        "network. The value `cluster` means the main network, which the section `network` defines.",
    )
    addresses: tuple[InterfaceAddress, ...] = Field(
        default=(), description="Additional addresses with prefix length, such as `192.0.2.5/24`."
    )
    dhcp: bool = Field(default=False, description="Whether the interface gets an address by DHCP.")
    mtu: Mtu | None = Field(default=None, description="Maximum packet size in bytes. Default: unchanged.")


class Route(Model):
    """A static route."""

    to: Subnet = Field(description="Destination network. Use `0.0.0.0/0` for the default route.")
    via: Address = Field(description="Address of the router. It must be in one of the node's networks.")
