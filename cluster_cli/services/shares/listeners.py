"""Ports of shares."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.services.shares.variables import connected_nodes, servers
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.shares import COPY_PORTS, MANAGEMENT_PORT, NFS_PORT
from cluster_cli.topology.sources import nodes


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of GlusterFS, for the nodes that use shares.

    Each copy (brick) listens on any free port of a range. The listeners for that range name no process, because
    most of its ports are not in use.
    """
    path: FieldPath = ("shares",)
    for node in servers(topology):
        sources = nodes(topology, connected_nodes(topology))
        yield Listener(path, node, MANAGEMENT_PORT, "shares", "glusterd", sources)
        for port in COPY_PORTS:
            yield Listener(path, node, port, "copies of shares", "", sources)
    yield from nfs_listeners(topology)


def nfs_listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of NFS servers, for their load balancers."""
    address_of = cluster_addresses(topology)
    for name, share in topology.shares.items():
        balancer = topology.load_balancers.get(share.nfs.through) if share.nfs else None
        for node in share.nodes if balancer else ():
            sources, path = nodes(topology, balancer.nodes if balancer else ()), ("shares", name, "nfs")
            yield Listener(path, node, NFS_PORT, "NFS", "ganesha.nfsd", sources, address_of.get(node))
