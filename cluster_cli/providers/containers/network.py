"""Create, find and remove a lab's networks. They never overlap with a subnet that this machine uses."""

import json
import secrets
from collections.abc import Mapping
from dataclasses import dataclass
from ipaddress import IPv4Network
from pathlib import Path

from filelock import FileLock

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir
from cluster_cli.providers.containers import command
from cluster_cli.providers.containers.engine import Engine, sudo_prefix

LAB_LABEL = "io.cluster.lab"
MAIN_NETWORK = "cluster"  # the purpose of the main network, which every lab has
ADDRESS_SET_MANUALLY = "3"  # NET_ADDR_SET in linux/netdevice.h


@dataclass(frozen=True)
class Bridge:
    """A network of a lab: its name in the engine, and its subnets."""

    name: str
    subnets: tuple[str, ...]


def find_networks(engine: Engine, lab: str) -> dict[str, Bridge]:
    """Return the lab's networks by purpose, from their labels and names."""
    networks = engine.networks(f"{LAB_LABEL}={lab}")
    return {network_purpose(lab, name): Bridge(name, tuple(subnets)) for name, subnets in networks.items()}


def network_purpose(lab: str, bridge: str) -> str:
    """Return a network's purpose from its name, "cluster-LAB-PURPOSE-XXXX". The main network has no PURPOSE."""
    return bridge.removeprefix(f"cluster-{lab}-").rpartition("-")[0] or MAIN_NETWORK


def create_networks(
    engine: Engine, lab: str, subnets: Mapping[str, IPv4Network], *, closed: bool = False
) -> dict[str, Bridge]:
    """Create the lab's networks. Raises ClusterError if a subnet overlaps with one that this machine uses.

    Each network gets a new name with a random suffix. If a name were reused, podman 4 would still consider the
    addresses of the removed network as reserved, until the next boot.
    """
    with FileLock(cache_dir() / f"network-{engine.name}.lock"):  # only one lab at a time may create networks
        used_subnets = parse_routes(command.run(["ip", "-json", "-4", "route", "show"], timeout=10))
        for name, cidrs in engine.networks().items():
            used_subnets |= {
                f"network {name} of {engine.name}": IPv4Network(cidr) for cidr in cidrs if ":" not in cidr
            }
        for subnet in subnets.values():
            refuse_overlap(subnet, used_subnets)
        return {
            purpose: _create(engine, lab, purpose, subnet, closed=closed) for purpose, subnet in subnets.items()
        }


def _create(engine: Engine, lab: str, purpose: str, subnet: IPv4Network, *, closed: bool) -> Bridge:
    """Create a network. Only the main network of an open lab has a route out, for the package mirrors."""
    parts = ["cluster", lab, *([] if purpose == MAIN_NETWORK else [purpose]), secrets.token_hex(2)]
    bridge = Bridge("-".join(parts), (str(subnet),))
    internal_flags = [] if purpose == MAIN_NETWORK and not closed else ["--internal"]
    flags = ["--subnet", str(subnet), "--label", f"{LAB_LABEL}={lab}", *internal_flags]
    engine.run("network", "create", *flags, bridge.name)
    return bridge


def pin_mac_address(subnet: IPv4Network) -> None:
    """Pin the MAC address of the lab's bridge to its current value.

    By default, a bridge takes the lowest MAC address of its ports. So when a node stops, the bridge's address
    could change, and the other nodes would keep sending to the old address for several seconds.
    """
    rows = json.loads(command.run(["ip", "-json", "-4", "route", "show", str(subnet)], timeout=10) or "[]")
    for bridge in {row["dev"] for row in rows if "dev" in row}:
        settings = Path("/sys/class/net") / bridge
        if (settings / "addr_assign_type").read_text().strip() != ADDRESS_SET_MANUALLY:
            address = (settings / "address").read_text().strip()
            argv = ["ip", "link", "set", "dev", bridge, "address", address]
            command.run([*(sudo_prefix() or ()), *argv], timeout=10)


def remove_networks(engine: Engine, lab: str) -> list[str]:
    """Remove the lab's networks, if there are any. Return their names."""
    names = list(engine.networks(f"{LAB_LABEL}={lab}"))
    if names:
        engine.run("network", "rm", *names)
    return names


def refuse_overlap(subnet: IPv4Network, used_subnets: Mapping[str, IPv4Network]) -> None:
    """Raise ClusterError if the subnet overlaps with a subnet that is in use.

    Args:
        used_subnets: The subnets in use. Each key describes the route or network that uses the subnet.
    """
    for used_by, other in used_subnets.items():
        if subnet.overlaps(other):
            raise ClusterError(
                f"the lab's subnet {subnet} is in use on this machine",
                where=used_by,
                why=f"it uses {other}, so the nodes would be unreachable",
                hint="set network.subnet (or the subnet in networks) in the topology to a free range",
            )


def parse_routes(text: str) -> dict[str, IPv4Network]:
    """Return the destinations in the output of `ip -json route`, except the default route."""
    destinations = {}
    for row in json.loads(text or "[]"):
        if row.get("dst", "default") != "default":
            destinations[f"route {row['dst']} dev {row.get('dev', '?')}"] = IPv4Network(row["dst"], strict=False)
    return destinations
