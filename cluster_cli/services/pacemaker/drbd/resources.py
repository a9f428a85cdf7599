"""Translate `pacemaker.drbd` into the parts of the CIB."""

from cluster_cli.services.pacemaker.parts import INFINITY, Colocation, Location, Order, Part, Primitive
from cluster_cli.topology.drbd import Drbd
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Filesystem, Pacemaker
from cluster_node.drbd.state import primitive_id

AGENT = "ocf:linbit:drbd"
PARAMS = {
    "adjust_master_score": "0 0 1000 10000",  # only a copy that is up to date may be promoted
    "unfence_if_all_uptodate": "true",  # in case the handler missed the end of a resync
}
CLONE = {"promotable": "true", "promoted-max": 1, "clone-max": 2, "clone-node-max": 1, "notify": "true"}
# The monitor of the secondary tells Pacemaker when a copy has caught up.
MONITORS = (
    {"name": "monitor", "interval": "29s", "role": "Promoted"},
    {"name": "monitor", "interval": "15s", "role": "Unpromoted"},
)


def resources(topology: Topology) -> dict[str, Drbd]:
    """Return the resources by name."""
    return topology.pacemaker.drbd if topology.pacemaker else {}


def users(pacemaker: Pacemaker, name: str) -> dict[str, Filesystem]:
    """Return the file systems on a resource, by their group. A valid topology has exactly one."""
    disks = {group_name: group.filesystem for group_name, group in pacemaker.groups.items()}
    return {group_name: disk for group_name, disk in disks.items() if disk and disk.drbd == name}


def device(topology: Topology, name: str) -> str:
    """Return the block device of a resource; empty if there is no such resource."""
    return f"/dev/drbd{resource.minor}" if (resource := resources(topology).get(name)) else ""


def part(topology: Topology) -> Part:
    """Return a promotable clone for each resource. Its group runs on the promoted node, after the promotion."""
    found, pacemaker = Part(), topology.pacemaker
    assert pacemaker
    for name, resource in pacemaker.drbd.items():
        key, groups = primitive_id(name), users(pacemaker, name)
        others = (node for node in pacemaker.nodes if node not in resource.nodes)
        found += Part(
            [Primitive(key, AGENT, {"drbd_resource": name, **PARAMS}, operations=MONITORS, clone=CLONE)],
            [
                *(Location(key, node, f"-{INFINITY}", discovery="never") for node in others),
                *(Colocation(group, key, with_role="Promoted") for group in groups),
                *(Order(key, group, "promote") for group in groups),
            ],
        )
    return found
