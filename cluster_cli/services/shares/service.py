"""Shared files: GlusterFS on the nodes with copies, and mounts on the nodes that use them."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.shares.alerts import alerts
from cluster_cli.services.shares.frontends import frontends
from cluster_cli.services.shares.listeners import listeners
from cluster_cli.services.shares.members import members
from cluster_cli.services.shares.precheck import PRECHECK
from cluster_cli.services.shares.rules import RULES
from cluster_cli.services.shares.status import STATUS
from cluster_cli.services.shares.variables import (
    CERTIFICATE,
    COPY_METRICS,
    MOUNT_METRICS,
    connected_nodes,
    glusterfs_vars,
    nfs_ganesha_vars,
    share_mounts_vars,
)
from cluster_cli.topology.model import Topology

SERVER, COPIES = "glusterd", "cluster-share-copies"
ALL_MOUNTS, KEEPER = "cluster-shares", "cluster-share-mounts"
NFS = "cluster-nfs"


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the roles of nodes with copies, of nodes that mount shares, and of NFS servers."""
    if found := glusterfs_vars(cluster.topology, node):
        monitored = bool(found["glusterfs_metrics_seconds"])
        units, files = (SERVER, *([COPIES] if monitored else [])), (COPY_METRICS,) if monitored else ()
        yield Role("glusterfs", found, ("glusterfs-server",), units, files)
    if found := share_mounts_vars(cluster.topology, node):
        files = (MOUNT_METRICS,) if cluster.topology.monitoring else ()
        yield Role("share_mounts", found, ("glusterfs-client",), (ALL_MOUNTS, KEEPER), files)
    if found := nfs_ganesha_vars(cluster.topology, node):
        yield Role("nfs_ganesha", found, ("nfs-ganesha", "nfs-ganesha-gluster"), (NFS,))


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of nodes that use shares. Both sides of a connection present one."""
    if node in connected_nodes(topology):
        yield Certificate(CERTIFICATE, usage="both")


SHARES = Service(
    name="shares",
    title="Share files",
    roles=("glusterfs", "share_mounts", "nfs_ganesha"),
    on_node=on_node,
    rules=RULES,
    frontends=frontends,
    listeners=listeners,
    certificates=certificates,
    members=members,
    alerts=alerts,
    status=(STATUS,),
    precheck=PRECHECK,
    stop_if_removed=(NFS, ALL_MOUNTS, KEEPER, SERVER, COPIES),
)
