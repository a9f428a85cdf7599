"""Declare the shares and their NFS servers as targets of `cluster drill`, which injects faults."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import Any, cast

from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillClient, DrillTarget
from cluster_cli.contract.members import Members, groups_by_service
from cluster_cli.services.shares import frontends
from cluster_cli.services.shares.members import members
from cluster_cli.services.shares.status import nfs_virtual_ip
from cluster_cli.services.shares.variables import NFS_UNIT, SERVER_UNIT
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.shares import BRICKS_DIRECTORY, NFS_PORT


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield a target for the nodes that store each share, and another for its NFS servers.

    The unit of GlusterFS includes the processes of the bricks. These listen on changing ports, so the target
    declares no port.
    """
    for name, groups in groups_by_service(members(topology)).items():
        share, clients = topology.shares[name], tuple(mount_clients(topology, name))
        yield DrillTarget(f"share/{name}", groups, SERVER_UNIT, 0, clients, data=f"{BRICKS_DIRECTORY}/{name}")
        if share.nfs:
            yield DrillTarget(
                f"nfs/{name}",
                (Members("NFS of share", name, share.nodes),),
                NFS_UNIT,
                NFS_PORT,
                clients=tuple(nfs_clients(topology, name)),
                leader=partial(nfs_server, share.nfs.through),
                only_process=True,
            )


def mount_clients(topology: Topology, name: str) -> Iterator[DrillClient]:
    """Yield the client that writes through a mount. Its files are then read on each brick and through a mount."""
    share = topology.shares[name]
    if share.mount:
        bricks = dict.fromkeys(share.nodes, f"{BRICKS_DIRECTORY}/{name}/brick")
        without_brick = [node for node in share.mount.nodes if node not in bricks]
        yield DrillClient(
            f"share {name}",
            "share_mounts.drill",
            {"mount": share.mount.path, "folder": f".cluster-drill-{name}", "bricks": bricks},
            nodes=share.mount.nodes,
            writes=True,
            copies=(*share.nodes, *without_brick[:1]),
            catch_up_seconds=150,  # GlusterFS looks for files to heal once a minute
            lasting=True,
        )


def nfs_clients(topology: Topology, name: str) -> Iterator[DrillClient]:
    """Yield the client that writes with NFS. Its node must have the mount and NFS access without Kerberos."""
    share, address_of = topology.shares[name], cluster_addresses(topology)
    networks = share.nfs.networks if share.nfs and not share.kerberos else ()
    nodes = tuple(node for node in share.mounting_nodes if any(address_of[node] in net for net in networks))
    for client in mount_clients(topology, name) if nodes else ():
        own = {"folder": f".cluster-drill-{name}.nfs", "nfs": f"nfs://{nfs_virtual_ip(topology, share)}/{name}"}
        yield replace(client, name=f"share {name} with NFS", nodes=nodes, settings={**client.settings, **own})


def nfs_server(balancer: str, document: Document) -> str | None:
    """Return the NFS server to which a load balancer sends all clients; None if it has not chosen one yet."""
    backend = cast("dict[str, Any]", document)["load_balancers"][balancer]["backends"][frontends.NAME]
    return next(iter(backend["chosen"]), None)
