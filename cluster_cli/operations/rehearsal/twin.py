"""Derive the topologies of a twin from the old and the new topology of a cluster."""

import json
import zlib
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from functools import reduce
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path
from typing import Any

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import read_text
from cluster_cli.contract.disks import DiskUse
from cluster_cli.operations.rehearsal.omissions import NODE_FIELDS, Values, delete, omit, omitted_paths, substitute
from cluster_cli.providers.traits import CONTAINER_ENGINES
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.designs import read_merged
from cluster_cli.render.load import TopologyError
from cluster_cli.render.node_edits.removing import remove
from cluster_cli.render.overrides import yaml_lines
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.operator_secrets import refuse_missing_secrets
from cluster_cli.services import SERVICES
from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet
from cluster_cli.topology.disks import LAB_DISK
from cluster_cli.topology.merging import from_file
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.references import node_references
from cluster_cli.topology.walks import backends, networks

KEPT_NODES, FIRST_HOST, MAX_ROUNDS, DISK_SIZE = 3, 11, 20, "4g"
# The sections and fields whose nodes are alike, and neither vote nor hold data.
LARGE_GROUPS = {"web", "applications", "playbooks", "backends", "partitions", "workers", "nodemanagers", "mount"}


def twin_name(cluster: str) -> str:
    """Return the name of a cluster's twin. It is always the same, so that a killed rehearsal's lab is found."""
    return f"twin-{zlib.crc32(cluster.encode()):08x}"


def surplus_nodes(versions: Sequence[Topology]) -> list[str]:
    """Return the nodes beyond the first few of each large group. A node that the change singles out stays."""
    places: dict[str, list[object]] = defaultdict(list)
    fixed = set()
    for number, topology in enumerate(versions):
        for name, node in topology.nodes.items():
            places[name].append((number, node.model_dump_json(exclude={"address", *NODE_FIELDS})))
        for path, name in node_references(topology):
            places[name].append((number, *(step for step in path if isinstance(step, str))))
            if not LARGE_GROUPS.intersection(path):
                fixed.add(name)
    groups = defaultdict(list)
    for name in (name for name in places if name not in fixed):
        groups[tuple(places[name])].append(name)
    return [name for names in groups.values() for name in names[KEPT_NODES:]]


def subnets_of(topology: Topology) -> list[IPv4Network]:
    """Return the subnets of all networks of a cluster."""
    return list(filter(None, (cluster_subnet(topology), *(network.subnet for _, network in networks(topology)))))


def addresses_in(value: Any) -> Iterator[IPv4Address]:
    """Yield the addresses in a part of a dumped topology, such as virtual IPs."""
    if isinstance(value, IPv4Address):
        yield value
    for child in value.values() if isinstance(value, dict) else value if isinstance(value, tuple | list) else ():
        yield from addresses_in(child)


def addresses_of(topology: Topology, surplus: Sequence[str]) -> Iterator[str]:
    """Yield the addresses in the cluster's networks that a twin needs."""
    yield from (str(address) for name, address in cluster_addresses(topology).items() if name not in surplus)
    others = addresses_in(topology.model_dump(exclude={"nodes", "node_defaults", "network", "networks"}))
    yield from (str(address) for address in others if any(address in subnet for subnet in subnets_of(topology)))


def replaced(value: Any, table: dict[str, str]) -> Any:
    """Return plain values with each text that `table` has replaced. Addresses within longer texts stay."""
    if isinstance(value, dict):
        return {key: replaced(child, table) for key, child in value.items()}
    if isinstance(value, list):
        return [replaced(child, table) for child in value]
    return table.get(value, value) if isinstance(value, str) else value


@dataclass
class Twin:
    """Writes the twin's topology for each version. A node has the same address in both.

    Attributes:
        original: The cluster's topology file.
        path: The twin's topology file.
        lacks: What the twin does not reproduce.
        omitted: The fields that the twin lacks in one of the versions.
        originals: The values of each version that was written, before anything was left out.
    """

    original: Path
    path: Path
    subnet: IPv4Network
    versions: Sequence[Topology]
    lacks: list[str] = field(default_factory=list)
    omitted: set[FieldPath] = field(default_factory=set)
    originals: list[Values] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.surplus = surplus_nodes(self.versions)
        addresses = list(
            dict.fromkeys(it for version in self.versions for it in addresses_of(version, self.surplus))
        )
        subnets = [subnet for version in self.versions for subnet in subnets_of(version)]
        if len(addresses) + FIRST_HOST >= self.subnet.num_addresses or any(map(self.subnet.overlaps, subnets)):
            message = f"the subnet {self.subnet} is too small for the twin, or is one of the cluster's"
            raise ClusterError(message, hint="choose another with --subnet", code=Exit.USAGE)
        self.table = {address: str(self.subnet[FIRST_HOST + index]) for index, address in enumerate(addresses)}
        self.table |= dict.fromkeys(map(str, subnets), str(self.subnet))
        devices = dict.fromkeys(use.device for version in self.versions for use in disks_of(version))
        self.table |= {device: f"{LAB_DISK}disk{number}" for number, device in enumerate(devices, 1)}
        self.note(*[f"the disks {', '.join(devices)}, for which it has files of {DISK_SIZE}"] * bool(devices))
        self.note("the data, and the number and the work of real clients")
        if self.surplus:
            self.note(f"{count(len(self.surplus), 'node')} of large groups: {', '.join(self.surplus)}")

    def note(self, *texts: str) -> None:
        """Record what the twin lacks."""
        self.lacks += [text for text in texts if text not in self.lacks]

    def write(self, topology: Topology, bundle: str) -> Workspace:
        """Replace the cluster's topology at `path`, where its files have been unpacked, with the twin's."""
        for gap in cluster_of(topology).gaps("rehearsal").values():
            raise refusal(str(gap))
        self.originals.append(original := self.read_values())
        values = self.smaller(original, topology)
        self.note(*omit(values, self.path))
        self.omitted.update(omitted_paths(original), substitute(values))
        self.omitted.update(("playbooks", it) for it in topology.playbooks if it not in values["playbooks"])
        for path, _, backend in backends(topology):
            outside = [name for name, server in backend.servers.items() if server.address]
            self.omitted.update((*path, "servers", name) for name in outside)
            self.note(
                *(f"the server {name} of backend {path[-1]}, which is outside the cluster" for name in outside)
            )
        values = replaced(values, self.table)
        for name, address in cluster_addresses(topology).items():
            if name in values["nodes"]:
                values["nodes"][name]["address"] = self.table[str(address)]
        for use in (use for version in self.versions for use in disks_of(version) if use.node in values["nodes"]):
            disks = values["nodes"][use.node].setdefault("disks", {})
            disks[self.table[use.device].removeprefix(LAB_DISK)] = {"size": DISK_SIZE}
        system = values.setdefault("system", {})
        release = system.pop("release", None) or topology.lab.release
        system["bundle"] = bundle
        provider = values["provider"] if topology.traits.on_this_machine else CONTAINER_ENGINES[0]
        values |= {"name": twin_name(topology.name), "provider": provider, "network": {"subnet": str(self.subnet)}}
        values["lab"] = values.get("lab", {}) | {"release": release, "closed": True}
        return self.write_valid(values, topology)

    def read_values(self) -> Values:
        """Return the merged topology. A file that was not unpacked, being elsewhere, is used where it is."""

        def move_path(name: str) -> str:
            elsewhere = self.original.parent / name
            return str(elsewhere) if not (self.path.parent / name).exists() and elsewhere.exists() else name

        tree = read_merged(read_text(self.path), self.path).tree
        values: Values = json.loads(json.dumps(from_file(tree, Topology, self.path, move_path).plain))
        values.pop("extends", None)
        return values

    def smaller(self, values: Values, topology: Topology) -> Values:
        """Return the values without the surplus nodes."""
        text = reduce(remove, (node for node in self.surplus if node in topology.nodes), as_text(values))
        return dict(json.loads(json.dumps(read_merged(text, self.path).tree.plain)))

    def write_valid(self, values: Values, topology: Topology) -> Workspace:
        """Write the topology, without the fields that a lab cannot have.

        Raises ClusterError if that fails, or if the twin would lack a whole service that runs on its nodes.
        """
        whole = {path[0] for path, _ in node_references(topology)} - {path[0] for path in self.omitted}
        first_problems: dict[str | int, Problem] = {}
        for _ in range(MAX_ROUNDS):
            self.path.write_text(as_text(values), encoding="utf-8")
            try:
                refuse_missing_secrets(workspace := Workspace.open(self.path))
            except TopologyError as error:
                problem = error.problems[0][1]
                if problem.path[:1] in ((), ("nodes",), ("lab",), ("system",)) or not (
                    path := delete(values, problem.path)
                ):
                    break
                first_problems.setdefault(path[0], problem)
                if len(path) == 1 and path[0] in whole:
                    problem = first_problems[path[0]]
                    break
                self.omitted.add(path)
                self.note(f"{'.'.join(map(str, path))}: {problem.message}")
            else:
                return workspace
        raise refusal(str(problem))


def refusal(why: str) -> ClusterError:
    """Return the error that there can be no twin."""
    hint = "try the change on a canary instead: cluster fleet up"
    return ClusterError("no lab can be a twin of this cluster", why=why, hint=hint, code=Exit.USAGE)


def disks_of(topology: Topology) -> list[DiskUse]:
    """Return the disks of machines that services format. A LUN is not among them, because a twin makes its own."""
    uses = (use for service in SERVICES for use in service.disks(topology))
    return [use for use in uses if not use.device.startswith((LAB_DISK, "/dev/mapper/san-"))]


def as_text(values: Values) -> str:
    """Return a topology as YAML."""
    return "".join(f"{line}\n" for line in yaml_lines(values))
