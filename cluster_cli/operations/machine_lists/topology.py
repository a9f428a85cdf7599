"""Build a topology whose nodes come from a list of machines. The machines are not contacted."""

import socket
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path
from typing import Any

from cluster_cli.base.addresses import is_address
from cluster_cli.operations.adopt.source import Sourced
from cluster_cli.operations.adopt.yaml_text import to_yaml
from cluster_cli.operations.machine_lists.machine import ListedMachine
from cluster_cli.operations.machine_lists.notes import Report, one_line, usable_machines
from cluster_cli.operations.machine_lists.read import read_machine_list
from cluster_cli.providers.traits import OWN_MACHINES
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.model import Ssh

DEFAULT_PREFIX_LENGTH = 24
WIDE_PREFIX_LENGTH = 16
BASTION_GROUPS = {"bastion", "bastions", "jump", "jumphost", "jumphosts"}
ADDRESS_HINT = "set `ansible_host` or `ip` to its IPv4 address"
NO_SSH_SETTINGS = Ssh()
HEADER = """\
# The nodes come from {source}, with their groups as comments. Add what they should run, such as `load_balancers`.
# For a node without `ssh.user`, the login is `admin`.
"""


def topology_text(name: str, source: Path, report: Report) -> str:
    """Return the text of a topology with the machines in `source`. Notes are also written as comments."""
    notes: list[str] = []

    def note(line: str) -> None:
        notes.append(line)
        report(line)

    machines = with_addresses(source, read_machine_list(source, (), note), note)
    subnet = common_network(IPv4Address(machine.address) for machine in machines)
    for line in doubts(machines, subnet):
        note(line)
    nodes = {machine.name: Sourced(node_entry(machine), groups_comment(machine)) for machine in machines}
    document = {"name": name, "provider": OWN_MACHINES, "network": {"subnet": str(subnet)}, "nodes": nodes}
    comments = "".join(f"# Note: {line}\n" for line in notes)
    return HEADER.format(source=one_line(source.name)) + comments + to_yaml(document)


def doubts(machines: Sequence[ListedMachine], subnet: IPv4Network) -> Iterator[str]:
    """Yield a note for each part of the topology that is valid, but may not be what the user wants."""
    if subnet.prefixlen < WIDE_PREFIX_LENGTH:
        yield (
            f"the addresses are far apart, so `network.subnet` is {subnet}; "
            "set each node's `address` to its address in the nodes' common network, and narrow the subnet"
        )
    bastions = [machine.name for machine in machines if BASTION_GROUPS.intersection(machine.groups)]
    if bastions and not any(machine.jump for machine in machines):
        yield f"{', '.join(bastions)}: no SSH setting uses this bastion; if nodes are behind it, set `ssh.jump`"


def groups_comment(machine: ListedMachine) -> str:
    """Return the comment for a machine's node, which lists the machine's groups."""
    return one_line(", ".join(machine.groups)) or "in no group"


def node_entry(machine: ListedMachine, common: Ssh = NO_SSH_SETTINGS) -> dict[str, Any]:
    """Return a node's entry in the topology.

    Args:
        common: The SSH settings that all nodes share. The entry does not repeat them.
    """
    defaults = {"user": DEFAULT_USER, "port": 22, **common.model_dump(exclude_none=True)}
    ssh = {
        "host": machine.host if machine.host != machine.address else "",
        "user": machine.user,
        "port": machine.port,
        "key": machine.key,
        "jump": machine.jump,
        "jump_key": machine.jump_key,
    }
    overrides = {key: value for key, value in ssh.items() if value and value != defaults.get(key)}
    return {"address": machine.address, **({"ssh": overrides} if overrides else {})}


def with_addresses(source: Path, machines: Sequence[ListedMachine], report: Report) -> list[ListedMachine]:
    """Return the machines that have an IPv4 address, each with its `address`. The others are reported."""
    return usable_machines(str(source), [with_address(replace(machine, notes=())) for machine in machines], report)


def with_address(machine: ListedMachine) -> ListedMachine:
    """Return the machine with its IPv4 address, for which its host name is resolved if needed."""
    host = machine.address or machine.host
    try:
        address = IPv4Address(host if is_address(host) else socket.gethostbyname(host))
    except (OSError, ValueError):
        why = "its address is IPv6" if is_address(host) else "its host name does not resolve"
        return replace(machine, left_out=f"{why}; {ADDRESS_HINT}")
    if address.is_loopback or address.is_unspecified:
        return replace(machine, left_out=f"other nodes cannot reach it at {address}; {ADDRESS_HINT}")
    return replace(machine, address=str(address), host=machine.host if machine.address else str(address))


def common_network(addresses: Iterable[IPv4Address]) -> IPv4Network:
    """Return the smallest network that contains all addresses and is at least as large as a /24."""
    ips = list(addresses)
    network = IPv4Network((ips[0], DEFAULT_PREFIX_LENGTH), strict=False)
    while network.prefixlen and not network.network_address < min(ips) <= max(ips) < network.broadcast_address:
        network = network.supernet()
    return network
