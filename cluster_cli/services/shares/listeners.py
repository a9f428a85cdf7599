"""The ports on which the GlusterFS and NFS servers listen."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.services.shares.variables import connected_nodes, pool_servers
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.shares import BRICK_PORTS, MANAGEMENT_PORT, NFS_PORT
from cluster_cli.topology.sources import node_sources


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the GlusterFS ports, which are open to the nodes that use shares, and the NFS ports.

    Each brick (a node's replica of a share) listens on any free port in BRICK_PORTS. No process name is declared
    for these ports, because most of them are not in use.
    """
    path: FieldPath = ("shares",)
    for node in pool_servers(topology):
        sources = node_sources(topology, connected_nodes(topology))
        yield Listener(path, node, MANAGEMENT_PORT, "shares", "glusterd", sources)
        for port in BRICK_PORTS:
            yield Listener(path, node, port, "copies of shares", "", sources)
    yield from nfs_listeners(topology)


def nfs_listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the port of each NFS server. The port is open to the load balancer in front of that server."""
    address_of = cluster_addresses(topology)
    for name, share in topology.shares.items():
        balancer = topology.load_balancers.get(share.nfs.through) if share.nfs else None
        for node in share.nodes if balancer else ():
            sources, path = node_sources(topology, balancer.nodes if balancer else ()), ("shares", name, "nfs")
            yield Listener(path, node, NFS_PORT, "NFS", "ganesha.nfsd", sources, address_of.get(node))
