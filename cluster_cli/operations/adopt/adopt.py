"""Write a topology file for existing machines, without changing them."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Any

from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.operations.adopt.machines import Machine, read
from cluster_cli.operations.adopt.source import Left
from cluster_cli.operations.adopt.topology import Draft, draft
from cluster_cli.operations.adopt.yaml_text import text
from cluster_cli.operations.existing.services import closed_ports, software_of
from cluster_cli.operations.machine_lists import read as machine_list
from cluster_cli.operations.machine_lists.machine import ssh_config as ssh_config_of
from cluster_cli.render.hosts import render
from cluster_cli.render.load import TopologyError, parse

HEADER = """\
# Written by `cluster adopt` from existing machines. Comments show the configuration line of each value.
# Check it with `cluster validate`, and see with `cluster plan` what would change.
"""


@dataclass(frozen=True)
class Adopted:
    """The result of `cluster adopt`.

    Attributes:
        text: The text of the topology file.
        left: The configuration lines that the user must review, mostly because the topology does not express them.
        problems: The validation errors of the topology.
    """

    text: str
    left: tuple[Left, ...]
    problems: tuple[str, ...] = ()


def adopt(name: str, destinations: Sequence[str], ssh_config: Path | None = None) -> Adopted:
    """Return the topology of these machines."""
    machines = read(destinations, ssh_config)
    found = draft(name, machines)
    left, problems = tuple(sorted(set(found.left))), tuple[str, ...]()
    found.document["firewall"]["open"] += other_ports(found.document, machines)
    try:
        parse(topology_text(found))
    except TopologyError as error:
        problems = tuple(error.rows)
    return Adopted(topology_text(found), left, problems)


def adopt_listed(name: str, inventory: Path, wanted: Sequence[str]) -> Adopted:
    """Return the topology of machines in an Ansible inventory or a Terraform state.

    `wanted` selects the machines by their names or by the names of their groups.
    """
    machines = machine_list.read(inventory, wanted)
    with NamedTemporaryFile("w", suffix=".ssh", encoding="utf-8") as config:
        config.write(ssh_config_of(machines))
        config.flush()
        return adopt(name, [each.name for each in machines], Path(config.name))


def topology_text(found: Draft) -> str:
    """Return the text of the topology file. The `firewall` section is omitted if it opens no port."""
    document = {key: value for key, value in found.document.items() if value != {"open": []}}
    return HEADER + found.comment + text(document)


def other_ports(document: Mapping[str, Any], machines: Sequence[Machine]) -> list[dict[str, object]]:
    """Return `firewall.open` entries for the ports of unmanaged services, so that the firewall keeps them open.

    Only nodes and open ports are parsed, so that errors in other parts of the topology do not matter.
    """
    nodes = {name: {"address": each["address"]} for name, each in document["nodes"].items()}
    firewall = {"firewall": document["firewall"]} if document["firewall"]["open"] else {}
    base = {key: document[key] for key in ("name", "provider", "network")}
    topology = parse(text({**base, "nodes": nodes, **firewall}))
    inventory = render(topology, NO_PATHS)
    balancers = document.get("load_balancers", {}).values()
    engines = {node: each.get("engine", "haproxy") for each in balancers for node in each["nodes"]}
    ports: dict[tuple[int, str], list[str]] = {}
    for machine in machines:
        host, software = inventory.host(machine.name), software_of(topology, machine.name)
        known = {*software, "keepalived", engines.get(machine.name, "")} - {""}
        others = [each for each in machine.services["sockets"] if each["unit"] not in known]
        for closed in closed_ports(host, others) if host.vars.get("firewall_enabled") else ():
            ports.setdefault((closed.ports[0], closed.protocol), []).append(machine.name)
    return [
        {"port": port, **({"protocol": "udp"} if protocol == "udp" else {}), "nodes": names}
        for (port, protocol), names in ports.items()
    ]
