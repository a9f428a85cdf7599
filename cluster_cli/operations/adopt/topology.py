"""Build a topology from machines."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Interface
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.adopt import balancers, databases, keepalived
from cluster_cli.operations.adopt.balancer import Balancer
from cluster_cli.operations.adopt.machines import Machine, ssh_settings
from cluster_cli.operations.adopt.source import From, Left, SourceLine


@dataclass(frozen=True)
class Draft:
    """A topology that is not yet validated.

    Attributes:
        document: The content of the topology file.
        left: The configuration lines that the user must review.
        comment: A YAML comment that describes the existing databases.
    """

    document: dict[str, Any]
    left: list[Left]
    comment: str


def draft(name: str, machines: Sequence[Machine]) -> Draft:
    """Return the topology of these machines."""
    refuse_equal_names(machines)
    left = [*other_systems(machines), *databases.not_managed(machines)]
    instances = []
    for machine in machines:
        rows, lines = keepalived.instances(machine.name, machine.configuration["files"]["keepalived"])
        runs = machine.services["units"].get("keepalived")
        instances += rows if runs else []
        left += lines if runs else []
    shared = [row.address.partition("/")[0] for row in instances]
    main = {machine.name: main_address(machine, shared) for machine in machines}
    nodes = {
        str(address.ip): machine.name
        for machine in machines
        for _, address in machine.addresses
        if str(address.ip) not in shared
    }
    found = [each for machine in machines if (each := balancers.found_on(machine, nodes, shared))]
    left += [row for each in found for row in each.left]
    main_network = next(iter(main.values())).network
    common = common_ssh([dict(ssh_settings(each, str(main[each.name].ip))) for each in machines])
    document: dict[str, Any] = {
        "name": name,
        "provider": "existing",
        "network": {"subnet": str(main_network)},
        **({"ssh": common} if common else {}),
        "system": system(machines),
        "nodes": {machine.name: node(machine, main[machine.name].ip, common) for machine in machines},
    }
    if section := balancers.section(found, instances, main_network, left):
        document["load_balancers"] = section
    subnet = document["network"]["subnet"]
    opened = [opening for each in found for opening in openings(each)]
    document["firewall"] = {"open": [*opened, *databases.joining_ports(machines, subnet)]}
    return Draft(document, left, databases.described(machines, nodes))


def main_address(machine: Machine, shared: Sequence[str]) -> IPv4Interface:
    """Return the address of a node: the one that SSH uses, or else the first one that is not a virtual IP."""
    own = [address for _, address in machine.addresses if str(address.ip) not in shared]
    return next((each for each in own if str(each.ip) == machine.ssh["hostname"]), own[0])


def common_ssh(settings: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the SSH settings that all machines share."""
    return {key: value for key, value in settings[0].items() if all(each.get(key) == value for each in settings)}


def node(machine: Machine, address: IPv4Address, common: Mapping[str, Any]) -> dict[str, Any]:
    """Return the entry of a node. It omits the SSH settings in `common`, which all nodes share."""
    ssh = {key: value for key, value in ssh_settings(machine, str(address)) if key not in common}
    if key := machine.configuration["host_key"]:
        ssh["host_key"] = key
    return {"address": str(address), **({"ssh": ssh} if ssh else {})}


def system(machines: Sequence[Machine]) -> dict[str, Any]:
    """Return the time zone and the locale that most machines have."""
    fields = {"timezone": "time_zone", "locale": "locale"}
    counted = {field: Counter(each.configuration[key] for each in machines) for field, key in fields.items()}
    return {field: most for field, found in counted.items() if (most := found.most_common(1)[0][0])}


def other_systems(machines: Sequence[Machine]) -> Iterator[Left]:
    """Yield the time zones and locales that will change, because a topology sets the same ones on all nodes."""
    common = system(machines)
    for machine in machines:
        for field, (key, file) in {
            "timezone": ("time_zone", "/etc/localtime"),
            "locale": ("locale", "/etc/default/locale"),
        }.items():
            if (value := machine.configuration[key]) and value != common[field]:
                why = f"it becomes {common[field]}, as on the other machines"
                cron = "; check the times of its cron jobs" if field == "timezone" else ""
                yield Left(SourceLine(machine.name, file, 0), value, why + cron)


def refuse_equal_names(machines: Sequence[Machine]) -> None:
    """Raise ClusterError if two machines have the same host name, because they would become one node."""
    for name, count in Counter(machine.name for machine in machines).items():
        if count > 1:
            same = [machine.destination for machine in machines if machine.name == name]
            raise ClusterError(
                f"nothing was written: several machines have the host name {name}",
                where=", ".join(same),
                hint="name each machine once, or change the name of one: hostnamectl hostname NAME",
                code=Exit.USAGE,
            )


def openings(found: Balancer) -> Iterator[dict[str, Any]]:
    """Yield firewall entries for the ports of the sections that were copied to a load balancer's `config`."""
    for port, source in found.ports.items():
        yield {"port": From(port, source), "nodes": [found.node]}
