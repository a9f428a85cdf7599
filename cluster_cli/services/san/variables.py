"""Build the roles of the target and of the nodes that log in."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.mounts import filesystem_uuid, mount_row
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.services.san import luns
from cluster_cli.topology.fields import SECOND, mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.san import PORT, San, lun_device, reservation_key

NODE_SECRET, TARGET_SECRET = "san_chap.{}", "san_target_chap"


def credentials(topology: Topology, san: San, node: str) -> dict[str, str]:
    """Return the CHAP users of a node and of the target, and the names of their secrets."""
    if array := san.array:
        values = (array.user, array.password, array.target_user or "", array.target_password or "")
    else:
        values = (node, NODE_SECRET.format(node), topology.name, TARGET_SECRET)
    return dict(zip(("user", "secret", "target_user", "target_secret"), values, strict=True))


def target_role(topology: Topology, san: San) -> Role:
    """Return the role of the target."""
    variables = {
        "san_target_name": luns.target_name(topology, san),
        "san_target_portals": luns.portals(topology, san),
        "san_target_luns": [
            {
                "name": name,
                "number": luns.number(name),
                "serial": luns.serial(topology, name),
                "bytes": mebibytes(lun.size) << 20,
            }
            for name, lun in san.luns.items()
            if lun.size
        ],
        "san_target_initiators": [
            {
                "name": luns.initiator_name(topology, san, node),
                "luns": [luns.number(name) for name in luns.luns_on(topology, node)],
                **credentials(topology, san, node),
            }
            for node in luns.initiators(topology)
        ],
    }
    return Role("san_target", variables, ("san_target",), (luns.TARGET_UNIT,), conflicts=("tgt",))


def filesystems(cluster: Cluster, node: str) -> Iterator[dict[str, Any]]:
    """Yield the file systems that a node mounts, and those that it makes for Pacemaker."""
    topology = cluster.topology
    groups = topology.pacemaker.groups.values() if topology.pacemaker else ()
    types = {group.filesystem.lun: group.filesystem.type for group in groups if group.filesystem}
    for name, lun in luns.luns_on(topology, node).items():
        device, uuid = lun_device(name), filesystem_uuid(topology, "san", name)
        if lun.mount:
            row = mount_row(cluster, node, device, lun.mount.directory, lun.mount, uuid)
            yield row | {"provider": f"{luns.UNIT}.service"}
        elif name in types:
            yield {"device": device, "type": types[name], "uuid": uuid}


def initiator_role(cluster: Cluster, san: San, node: str) -> Role:
    """Return the role of a node that logs in."""
    topology, rows = cluster.topology, list(filesystems(cluster, node))
    is_reserving = topology.pacemaker and topology.pacemaker.fencing.scsi
    variables = {
        "san_initiator": luns.initiator_name(topology, san, node),
        "san_iqn": luns.target_name(topology, san),
        "san_portals": luns.portals(topology, san),
        "san_port": san.array.port if san.array else PORT,
        "san_chap": credentials(topology, san, node),
        "san_luns": [
            {
                "name": name,
                "wwid": luns.wwid(topology, name, lun),
                "queues": lun_device(name) not in luns.sbd_disks(topology),
                "key": reservation_key(node) if is_reserving and luns.groups_on(topology, name) else "",
            }
            for name, lun in luns.luns_on(topology, node).items()
        ],
        "san_filesystems": rows,
        "san_iscsi_options": dict(san.iscsi_options),
        "san_multipath_config": san.multipath_config or "",
        "san_metrics_seconds": topology.monitoring.interval // SECOND if topology.monitoring else 0,
    }
    return Role(
        "san",
        variables,
        ("san", *sorted({f"mounts/{row['type']}" for row in rows})),
        (luns.UNIT, "multipathd", *([luns.METRICS_UNIT] if topology.monitoring else [])),
        (f"/run/{luns.METRICS_UNIT}/san.prom",) if topology.monitoring else (),
        mounts=tuple(mount.directory for mount in luns.mounts_on(topology, node).values()),
    )


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role of the target, or that of a node with LUNs."""
    topology = cluster.topology
    if topology.san and node == luns.target_node(topology):
        yield target_role(topology, topology.san)
    elif topology.san and luns.luns_on(topology, node):
        yield initiator_role(cluster, topology.san, node)
