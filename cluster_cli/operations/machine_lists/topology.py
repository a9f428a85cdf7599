"""Build a topology whose nodes come from a list of machines. The machines are not contacted."""

import socket
from collections.abc import Iterable, Sequence
from ipaddress import IPv4Address, IPv4Network
from typing import Any

from cluster_cli.base.addresses import is_address
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.adopt.source import Sourced
from cluster_cli.operations.adopt.yaml_text import to_yaml
from cluster_cli.operations.machine_lists.machine import ListedMachine
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.model import Ssh

DEFAULT_PREFIX_LENGTH = 24
NO_SSH_SETTINGS = Ssh()
HEADER = """\
# The nodes come from {source}, with their groups as comments. Add what they should run, such as `load_balancers`.
"""


def topology_text(name: str, source: str, machines: Sequence[ListedMachine]) -> str:
    """Return the text of a topology. `source` is the name of the machine list, for the comment at the top."""
    addresses = {machine.name: resolve_address(machine) for machine in machines}
    document = {
        "name": name,
        "provider": "existing",
        "network": {"subnet": str(common_network(addresses.values()))},
        "nodes": {
            machine.name.lower(): Sourced(node_entry(machine, addresses[machine.name]), groups_comment(machine))
            for machine in machines
        },
    }
    return HEADER.format(source=source) + to_yaml(document)


def groups_comment(machine: ListedMachine) -> str:
    """Return the comment for a machine's node, which lists the machine's groups."""
    return ", ".join(machine.groups) or "in no group"


def node_entry(machine: ListedMachine, ip: IPv4Address, common: Ssh = NO_SSH_SETTINGS) -> dict[str, Any]:
    """Return a node's entry in the topology.

    Args:
        ip: The node's IP address.
        common: The SSH settings that all nodes share. The entry does not repeat them.
    """
    defaults = {"user": DEFAULT_USER, "port": 22, **common.model_dump(exclude_none=True)}
    ssh = {
        "host": machine.host if machine.host != str(ip) and is_address(machine.host) else "",
        "user": machine.user,
        "port": machine.port,
        "key": machine.key,
        "jump": machine.jump,
    }
    overrides = {key: value for key, value in ssh.items() if value and value != defaults.get(key)}
    return {"address": str(ip), **({"ssh": overrides} if overrides else {})}


def resolve_address(machine: ListedMachine) -> IPv4Address:
    """Return a machine's IPv4 address, resolving its host name if needed. Raises ClusterError if it has none."""
    host = machine.address or machine.host
    try:
        return IPv4Address(host if is_address(host) else socket.gethostbyname(host))
    except (OSError, ValueError) as error:
        raise ClusterError(
            f"{machine.name} has no IPv4 address",
            why=f"{host}: {error}",
            hint="set `ansible_host` to the machine's address",
            code=Exit.USAGE,
        ) from error


def common_network(addresses: Iterable[IPv4Address]) -> IPv4Network:
    """Return the smallest network that contains all addresses and is at least as large as a /24."""
    ips = list(addresses)
    network = IPv4Network((ips[0], DEFAULT_PREFIX_LENGTH), strict=False)
    while not all(ip in network for ip in ips):
        network = network.supernet()
    return network
