"""Define the topology's `load_balancers` section, which sets the engine, virtual IPs and statistics."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.backends import Backend
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    Address,
    AdvertInterval,
    AnyAddress,
    AnySubnet,
    ConfigLines,
    DurationRange,
    Interface,
    IPAddress,
    Milliseconds,
    Name,
    NodeKey,
    Port,
    ProgramPath,
    duration_text,
)
from cluster_cli.topology.frontends import Frontend

LVS_UNIT = "cluster-lvs"


class VirtualIp(Model):
    """An address that moves between the nodes of a load balancer by VRRP (RFC 5798)."""

    address: AnyAddress = Field(
        description="IPv4 or IPv6 address that clients use. It can be in any network that the nodes are on."
    )
    interface: Interface | None = Field(
        default=None,
        description="Interface that gets the virtual IP. Default: the interface that has the node's address in "
        "the same network. Required if the virtual IP is outside the topology's networks.",
    )
    prefix: Annotated[int, Field(ge=1, le=128, strict=True)] | None = Field(
        default=None,
        description="Prefix length. Default: the prefix length of the network that contains the address. If the "
        "address is outside the topology's networks, the default is 32 for IPv4 and 128 for IPv6.",
    )
    prefer: NodeKey | None = Field(
        default=None, description="Node that holds the address when all nodes are healthy."
    )
    router_id: Annotated[int, Field(ge=1, le=255, strict=True)] | None = Field(
        default=None,
        description="Virtual router ID (VRID), which must be unique in the network. Default: the last octet of "
        "an IPv4 address; for IPv6, a number derived from the address.",
    )
    gateway: Address | None = Field(
        default=None,
        description="Free address in the cluster's network that moves together with the virtual IP. Servers with "
        "`forwarding: nat` send their replies through it. Only with engine `lvs`. Default: the virtual IP.",
    )
    config: ConfigLines | None = Field(
        default=None,
        description="Your own lines for the `vrrp_instance` block of this virtual IP in keepalived.conf.",
    )


class Vrrp(Model):
    """VRRP settings of the load balancer's nodes."""

    advert_interval: AdvertInterval = Field(
        default=100,
        description="Interval between VRRP advertisements. A failed node is detected after slightly more than "
        "three intervals.",
    )
    mode: Literal["unicast", "multicast"] = Field(
        default="unicast", description="How VRRP advertisements are sent."
    )
    preempt: bool = Field(
        default=True, description="Whether a preferred node takes its virtual IP back after it recovers."
    )
    interface: Interface | None = Field(
        default=None,
        description="Network interface on which VRRP runs. Default: the interface that has the node's address.",
    )
    notify: ProgramPath | None = Field(
        default=None,
        description="Path of your own program on the nodes. keepalived calls it at each state change, for example "
        "to move the address with a cloud provider's API. The program's arguments are the word `INSTANCE`, the "
        "name of the virtual IP, the new state (`MASTER`, `BACKUP`, `FAULT` or `STOP`) and the priority.",
    )
    config: ConfigLines | None = Field(
        default=None,
        description="Your own blocks for the end of keepalived.conf, such as a `virtual_server`. keepalived "
        "checks them before they are used.",
    )


class Stats(Model):
    """Statistics page and metrics of the load balancer."""

    port: Port = Field(
        default=8404,
        description="Port of the health pages, over HTTP. It redirects other requests to `tls_port`, except those "
        "from the node itself.",
    )
    tls_port: Port = Field(
        default=18404,
        description="Port of the statistics page, over HTTPS. Each node serves it on its own address.",
    )
    allow: tuple[AnySubnet, ...] = Field(
        default=(),
        description="Networks that can read the statistics, in addition to those in `firewall.operators`. "
        "Default: the cluster's nodes.",
    )


class LoadBalancer(Model):
    """One or more nodes that share virtual IPs and distribute traffic."""

    engine: Literal["haproxy", "nginx", "lvs"] = Field(
        default="haproxy",
        description="Load balancing software. `lvs` is Linux Virtual Server, the balancer in the kernel.",
    )
    nodes: Annotated[NodeList, Field(max_length=16)] = Field(description="Nodes that run the load balancer.")
    virtual_ips: tuple[VirtualIp, ...] = Field(
        default=(),
        description="Virtual IPs. If two virtual IPs prefer different nodes, both nodes receive traffic.",
    )
    vrrp: Vrrp = Field(default_factory=Vrrp, description="VRRP settings.")
    frontends: dict[Name, Frontend] = Field(default={}, description="Ports that clients connect to.")
    backends: dict[Name, Backend] = Field(default={}, description="Servers behind the frontends.")
    stats: Stats = Field(default_factory=Stats, description="Statistics page and metrics.")
    max_connections: Annotated[int, Field(ge=10, le=1_000_000, strict=True)] = Field(
        default=4000, description="Maximum number of concurrent connections on a node."
    )
    client_timeout: Milliseconds = Field(
        default=30000, description="How long a client may be inactive before its connection is closed."
    )
    drain_timeout: Annotated[int, DurationRange("1s", "30m"), PlainSerializer(duration_text)] = Field(
        default=30000,
        description="How long a run waits for the connections of a server that it drains or removes. Only with "
        "engine `lvs`.",
    )
    config: ConfigLines | None = Field(
        default=None,
        description="Your own sections for the end of haproxy.cfg, or lines for the `http` block of nginx.conf. "
        "haproxy or nginx checks them before they are used.",
    )

    @property
    def unit(self) -> str:
        """Return the systemd unit of the engine."""
        return LVS_UNIT if self.engine == "lvs" else self.engine

    @property
    def moving_addresses(self) -> tuple[IPAddress, ...]:
        """Return the virtual IPs and their gateways."""
        return tuple(address for vip in self.virtual_ips for address in (vip.address, vip.gateway) if address)
