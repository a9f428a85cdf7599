"""Translate the section `pacemaker` into the parts of the CIB."""

from collections.abc import Iterator
from dataclasses import replace

from cluster_cli.services.pacemaker import fencing
from cluster_cli.services.pacemaker.drbd import resources as drbd
from cluster_cli.services.pacemaker.parts import (
    INFINITY,
    Colocation,
    Group,
    Location,
    Options,
    Order,
    Part,
    Primitive,
)
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import ADDRESS_AGENT, Pacemaker, Resource, ResourceGroup
from cluster_node.ceph.tools import image_unit

FILESYSTEM_AGENT = "ocf:heartbeat:Filesystem"
# After ten failed attempts to fence a node, Pacemaker tries again only at this interval.
PROPERTIES = {"stonith-enabled": "true", "cluster-recheck-interval": "1min"}
RESOURCE_DEFAULTS = {"resource-stickiness": 100, "migration-threshold": 3, "failure-timeout": "10min"}
OPERATION_DEFAULTS = {"timeout": "100s"}  # systemd kills a service after 90 s, and a later stop means fencing
MONITOR_MS, SERVICE_MONITOR_MS = 10_000, 2000


def monitor(interval: int = MONITOR_MS, **more: str) -> Options:
    """Return a monitoring operation."""
    return {"name": "monitor", "interval": f"{interval}ms", **more}


def is_promotable(clone: Options | None) -> bool:
    """Return whether a clone with these meta attributes has a promoted instance."""
    return str((clone or {}).get("promotable")).lower() in ("true", "yes", "on", "1")


def primitive(name: str, resource: Resource, clone: Options | None = None) -> Primitive:
    """Return a resource of the topology. `clone` is that of its group."""
    operations: list[Options] = []
    for row in resource.operations:
        interval = (MONITOR_MS if row.name == "monitor" else 0) if row.interval is None else row.interval
        given = {"timeout": row.timeout and f"{row.timeout}ms", "role": row.role, "on-fail": row.on_fail}
        operations.append({"name": row.name, "interval": f"{interval}ms", **{k: v for k, v in given.items() if v}})
    if not any(row.name == "monitor" for row in resource.operations):
        roles = [monitor(role="Promoted"), monitor(MONITOR_MS + 1000, role="Unpromoted")]  # they must differ
        operations += roles if is_promotable(resource.clone or clone) else [monitor()]
    return Primitive(
        name, resource.agent, resource.params, resource.secrets, resource.meta, operations, resource.clone
    )


def group_members(
    topology: Topology, pacemaker: Pacemaker, name: str, group: ResourceGroup
) -> Iterator[Primitive]:
    """Yield the resources of a group, in the order in which they start."""
    if disk := group.filesystem:
        if disk.rbd:
            yield Primitive(f"{name}-image", f"systemd:{image_unit(disk.rbd)}", operations=[monitor()])
        params = {
            "device": drbd.device(topology, disk.drbd) if disk.drbd else disk.source,
            "directory": disk.directory,
            "fstype": disk.type,
            **({"options": disk.options} if disk.options else {}),
            "force_unmount": "safe",  # kill only the processes that use this directory
        }
        yield Primitive(f"{name}-filesystem", FILESYSTEM_AGENT, params, operations=[monitor()])
    if group.address:
        yield Primitive(f"{name}-address", ADDRESS_AGENT, {"ip": str(group.address)}, operations=[monitor()])
    for member in (member for member in group.resources if member in pacemaker.resources):
        yield replace(primitive(member, pacemaker.resources[member], group.clone), clone=None)
    if group.service:
        yield Primitive(f"{name}-service", f"systemd:{group.service}", operations=[monitor(SERVICE_MONITOR_MS)])


def own_part(topology: Topology, pacemaker: Pacemaker) -> Part:
    """Return the user's resources and constraints."""
    grouped = {member for group in pacemaker.groups.values() for member in group.resources}
    single = [primitive(name, resource) for name, resource in pacemaker.resources.items() if name not in grouped]
    groups = [
        Group(name, list(group_members(topology, pacemaker, name, group)), group.meta, group.clone)
        for name, group in pacemaker.groups.items()
    ]
    bans = [
        Location(name, node, f"-{INFINITY}")
        for name, group in pacemaker.groups.items()
        for node in pacemaker.nodes
        if node not in pacemaker.nodes_of(group)
    ]
    given = pacemaker.constraints
    constraints: list[Location | Colocation | Order] = [
        *bans,
        *(Location(**dict(row)) for row in given.location),
        *(Colocation(**dict(row)) for row in given.colocation),
        *(Order(**dict(row)) for row in given.order),
    ]
    return Part([*single, *groups], constraints, properties=pacemaker.properties)


@cached_per_topology
def configuration(topology: Topology) -> Part:
    """Return all that the topology puts into the CIB."""
    assert topology.pacemaker
    base = Part(properties=PROPERTIES) + fencing.part(topology) + drbd.part(topology)
    return base + own_part(topology, topology.pacemaker)


def agents_on(part: Part, node: str) -> list[str]:
    """Return the resource agents that may run on a node."""
    banned = {
        row.resource
        for row in part.constraints
        if isinstance(row, Location) and (row.node, row.score, row.role) == (node, f"-{INFINITY}", None)
    }
    allowed = Part([item for item in part.resources if item.id not in banned]).primitives
    return sorted({row.agent for row in allowed if not row.agent.startswith("stonith:")})


def units_on(part: Part, node: str) -> tuple[str, ...]:
    """Return the systemd services that Pacemaker may start on a node, without their suffix."""
    names = (agent.partition(":")[2] for agent in agents_on(part, node) if not agent.startswith("ocf:"))
    return tuple(name.removesuffix(".service") for name in names)
