"""A topology whose nodes come from a list of machines. The machines are not contacted."""

import socket
from collections.abc import Iterable, Sequence
from ipaddress import IPv4Address, IPv4Network
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.adopt.source import From
from cluster_cli.operations.adopt.yaml_text import text
from cluster_cli.operations.machine_lists.machine import Listed
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.fields import is_address
from cluster_cli.topology.model import Ssh

USUAL_PREFIX = 24
NO_SETTINGS = Ssh()
HEADER = """\
# The nodes come from {source}, with their groups as comments. Add what they should run, such as `load_balancers`.
"""


def topology_text(name: str, source: str, machines: Sequence[Listed]) -> str:
    """Return the text of a topology. `source` is the name of the machine list, for the comment at the top."""
    addresses = {each.name: address(each) for each in machines}
    document = {
        "name": name,
        "provider": "existing",
        "network": {"subnet": str(common_network(addresses.values()))},
        "nodes": {each.name.lower(): From(node(each, addresses[each.name]), comment(each)) for each in machines},
    }
    return HEADER.format(source=source) + text(document)


def comment(machine: Listed) -> str:
    """Return the groups of a machine."""
    return ", ".join(machine.groups) or "in no group"


def node(machine: Listed, own: IPv4Address, common: Ssh = NO_SETTINGS) -> dict[str, Any]:
    """Return the entry of a node.

    Args:
        own: The node's IP address.
        common: The SSH settings that all nodes share. The entry does not repeat them.
    """
    usual = {"user": DEFAULT_USER, "port": 22, **common.model_dump(exclude_none=True)}
    ssh = {
        "host": machine.host if machine.host != str(own) and is_address(machine.host) else "",
        "user": machine.user,
        "port": machine.port,
        "key": machine.key,
        "jump": machine.jump,
    }
    given = {key: value for key, value in ssh.items() if value and value != usual.get(key)}
    return {"address": str(own), **({"ssh": given} if given else {})}


def address(machine: Listed) -> IPv4Address:
    """Return the address of a machine. A name is resolved. Raises ClusterError if it has no IPv4 address."""
    known = machine.address or machine.host
    try:
        return IPv4Address(known if is_address(known) else socket.gethostbyname(known))
    except (OSError, ValueError) as error:
        raise ClusterError(
            f"{machine.name} has no IPv4 address",
            why=f"{known}: {error}",
            hint="set ansible_host to its address",
            code=Exit.USAGE,
        ) from error


def common_network(addresses: Iterable[IPv4Address]) -> IPv4Network:
    """Return the smallest network that contains all addresses and is at least as large as a /24."""
    known = list(addresses)
    network = IPv4Network((known[0], USUAL_PREFIX), strict=False)
    while not all(each in network for each in known):
        network = network.supernet()
    return network
