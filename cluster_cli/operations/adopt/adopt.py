"""Write a topology file for existing machines, without changing them."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Any

from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.operations.adopt.defaults import changed_defaults
from cluster_cli.operations.adopt.machines import Machine, read_machines
from cluster_cli.operations.adopt.source import ReviewNote
from cluster_cli.operations.adopt.topology import Draft, draft_topology
from cluster_cli.operations.adopt.yaml_text import to_yaml
from cluster_cli.operations.existing.services import closed_ports, configured_units
from cluster_cli.operations.machine_lists import read as machine_list
from cluster_cli.operations.machine_lists.machine import ssh_config as ssh_config_of
from cluster_cli.operations.machine_lists.notes import Report
from cluster_cli.render.hosts import render
from cluster_cli.render.load import TopologyError, parse

HEADER = """\
# Written by `cluster adopt` from existing machines. Comments show where each value came from.
# Check this file with `cluster validate`, then run `cluster plan` to see what would change.
"""


@dataclass(frozen=True)
class AdoptResult:
    """The result of `cluster adopt`.

    Attributes:
        text: The text of the topology file.
        notes: The configuration lines for the user to review, mostly because the topology does not express them.
        problems: The validation errors of the topology.
        defaults: For each load balancer, the behavior that changes because the cluster has other defaults.
    """

    text: str
    notes: tuple[ReviewNote, ...]
    problems: tuple[str, ...] = ()
    defaults: Mapping[str, tuple[str, ...]] = field(default_factory=dict)


def adopt(name: str, destinations: Sequence[str], ssh_config: Path | None = None) -> AdoptResult:
    """Inspect these machines, and return a topology that describes them."""
    machines = read_machines(destinations, ssh_config)
    topology_draft = draft_topology(name, machines)
    notes, problems = tuple(sorted(set(topology_draft.notes))), tuple[str, ...]()
    topology_draft.document["firewall"]["open"] += unmanaged_ports(topology_draft.document, machines)
    try:
        parse(topology_text(topology_draft))
    except TopologyError as error:
        problems = tuple(error.rows)
    defaults = dict(changed_defaults(topology_draft.document))
    return AdoptResult(topology_text(topology_draft), notes, problems, defaults)


def adopt_from_inventory(name: str, inventory: Path, selection: Sequence[str], report: Report) -> AdoptResult:
    """Return a topology for the machines in an Ansible inventory or a Terraform state.

    `selection` selects the machines by their names or by the names of their groups. `report` is called with a
    line for each machine or SSH setting that is not carried over.
    """
    machines = machine_list.read_machine_list(inventory, selection, report)
    for key in dict.fromkeys(machine.jump_key for machine in machines if machine.jump_key):
        report(f"the jump hosts need a key that is not written to the topology; set `ssh.jump_key` to {key}")
    with NamedTemporaryFile("w", suffix=".ssh", encoding="utf-8") as config:
        config.write(ssh_config_of(machines))
        config.flush()
        return adopt(name, [machine.name for machine in machines], Path(config.name))


def topology_text(topology_draft: Draft) -> str:
    """Return the text of the topology file. The `firewall` section is omitted if it opens no port."""
    document = {key: value for key, value in topology_draft.document.items() if value != {"open": []}}
    return HEADER + topology_draft.comment + to_yaml(document)


def unmanaged_ports(document: Mapping[str, Any], machines: Sequence[Machine]) -> list[dict[str, object]]:
    """Return `firewall.open` entries that keep the ports open for services that `cluster` does not manage.

    Of the new topology, only the nodes and the existing `firewall.open` entries are parsed. So this function also
    works if other parts of the topology are invalid.
    """
    nodes = {name: {"address": entry["address"]} for name, entry in document["nodes"].items()}
    firewall = {"firewall": document["firewall"]} if document["firewall"]["open"] else {}
    base = {key: document[key] for key in ("name", "provider", "network")}
    topology = parse(to_yaml({**base, "nodes": nodes, **firewall}))
    inventory = render(topology, NO_PATHS)
    balancers = document.get("load_balancers", {}).values()
    engines = {node: entry.get("engine", "haproxy") for entry in balancers for node in entry["nodes"]}
    ports: dict[tuple[int, str], list[str]] = {}
    for machine in machines:
        host, software = inventory.host(machine.name), configured_units(topology, machine.name)
        managed_units = {*software, "keepalived", engines.get(machine.name, "")} - {""}
        unmanaged_sockets = [entry for entry in machine.services["sockets"] if entry["unit"] not in managed_units]
        for closed in closed_ports(host, unmanaged_sockets) if host.vars.get("firewall_enabled") else ():
            ports.setdefault((closed.ports[0], closed.protocol), []).append(machine.name)
    return [
        {"port": port, **({"protocol": "udp"} if protocol == "udp" else {}), "nodes": names}
        for (port, protocol), names in ports.items()
    ]
