"""Build a topology from the state that was read from existing machines."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Interface
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.adopt import balancers, databases, keepalived
from cluster_cli.operations.adopt.balancer import Balancer
from cluster_cli.operations.adopt.machines import Machine, ssh_settings
from cluster_cli.operations.adopt.source import ReviewNote, Sourced
from cluster_cli.providers.traits import OWN_MACHINES


@dataclass(frozen=True)
class Draft:
    """A topology that is not yet validated.

    Attributes:
        document: The content of the topology file.
        notes: The notes on configuration lines that the user must review.
        comment: A YAML comment that describes the existing databases.
    """

    document: dict[str, Any]
    notes: list[ReviewNote]
    comment: str


def draft_topology(name: str, machines: Sequence[Machine]) -> Draft:
    """Return the topology of these machines."""
    refuse_duplicate_names(machines)
    notes = list(databases.unmanaged_notes(machines))
    instances = []
    for machine in machines:
        machine_instances, keepalived_notes = keepalived.parse_instances(
            machine.name, machine.configuration["files"]["keepalived"]
        )
        runs_keepalived = machine.services["units"].get("keepalived")
        instances += machine_instances if runs_keepalived else []
        notes += keepalived_notes if runs_keepalived else []
    virtual_ips = [row.address.partition("/")[0] for row in instances]
    main_addresses = {machine.name: main_address(machine, virtual_ips) for machine in machines}
    nodes = {
        str(address.ip): machine.name
        for machine in machines
        for _, address in machine.addresses
        if str(address.ip) not in virtual_ips
    }
    load_balancers = [
        item for machine in machines if (item := balancers.find_balancer(machine, nodes, virtual_ips))
    ]
    notes += [row for item in load_balancers for row in item.notes]
    main_network = next(iter(main_addresses.values())).network
    common = common_ssh([dict(ssh_settings(item, str(main_addresses[item.name].ip))) for item in machines])
    document: dict[str, Any] = {
        "name": name,
        "provider": OWN_MACHINES,
        "network": {"subnet": str(main_network)},
        **({"ssh": common} if common else {}),
        "system": system_settings(machines),
        "nodes": {
            machine.name: node_entry(machine, main_addresses[machine.name].ip, common) for machine in machines
        },
    }
    if section := balancers.balancers_section(load_balancers, instances, main_network, notes):
        document["load_balancers"] = section
    subnet = document["network"]["subnet"]
    open_ports = [opening for item in load_balancers for opening in firewall_entries(item)]
    document["firewall"] = {"open": [*open_ports, *databases.state_transfer_rules(machines, subnet)]}
    return Draft(document, notes, databases.databases_comment(machines, nodes))


def main_address(machine: Machine, virtual_ips: Sequence[str]) -> IPv4Interface:
    """Return the address that SSH uses for a node, or else the node's first address. Virtual IPs are skipped."""
    candidates = [address for _, address in machine.addresses if str(address.ip) not in virtual_ips]
    return next(
        (candidate for candidate in candidates if str(candidate.ip) == machine.ssh["hostname"]), candidates[0]
    )


def common_ssh(settings: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the SSH settings that all machines share."""
    return {key: value for key, value in settings[0].items() if all(other.get(key) == value for other in settings)}


def node_entry(machine: Machine, address: IPv4Address, common: Mapping[str, Any]) -> dict[str, Any]:
    """Return a node's entry in the topology. It omits the SSH settings in `common`, which all nodes share."""
    ssh = {key: value for key, value in ssh_settings(machine, str(address)) if key not in common}
    if key := machine.configuration["host_key"]:
        ssh["host_key"] = key
    return {"address": str(address), **({"ssh": ssh} if ssh else {})}


def system_settings(machines: Sequence[Machine]) -> dict[str, Any]:
    """Return the time zone and the locale, if all machines have the same. Otherwise each machine keeps its own."""
    fields = {"timezone": "time_zone", "locale": "locale"}
    found = {field: {machine.configuration[key] for machine in machines} for field, key in fields.items()}
    return {field: value for field, values in found.items() if len(values) == 1 and (value := values.pop())}


def refuse_duplicate_names(machines: Sequence[Machine]) -> None:
    """Raise ClusterError if two machines have the same host name, because they would become one node."""
    for name, count in Counter(machine.name for machine in machines).items():
        if count > 1:
            destinations = [machine.destination for machine in machines if machine.name == name]
            raise ClusterError(
                f"nothing was written: several machines have the host name `{name}`",
                where=", ".join(destinations),
                hint="list each machine only once, or rename one: hostnamectl hostname NAME",
                code=Exit.USAGE,
            )


def firewall_entries(balancer: Balancer) -> Iterator[dict[str, Any]]:
    """Yield firewall entries for the ports of the sections that were copied to a load balancer's `config`."""
    for port, source in balancer.ports.items():
        yield {"port": Sourced(port, source), "nodes": [balancer.node]}
