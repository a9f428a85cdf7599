"""Find backups that would be lost together with the cluster, because its own Ceph stores them."""

from collections.abc import Iterator
from pathlib import PurePosixPath
from urllib.parse import urlsplit

from cluster_cli.contract.service import Cluster
from cluster_cli.topology.ceph import Ceph
from cluster_cli.topology.ceph_nodes import cephfs_shares
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import client_names
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.stores import Store


def is_in_ceph(topology: Topology, ceph: Ceph, node: str, store: Store) -> bool:
    """Return whether a backup node's repository is in a bucket, a share or an image of this cluster."""
    if store.s3:
        url = urlsplit(store.s3.endpoint)
        if not ceph.s3 or (url.port or 443) != ceph.s3.port or ceph.s3.through not in topology.load_balancers:
            return False
        names, addresses = client_names(topology, topology.load_balancers[ceph.s3.through])
        return url.hostname in (*names, *addresses)
    paths = [row.mount.path for row in cephfs_shares(topology).values() if row.mount and node in row.mount.nodes]
    paths += [row.mount.path for row in ceph.images.values() if row.mount and row.mount.node == node]
    return any(PurePosixPath(store.path).is_relative_to(path) for path in paths)


def repository_buckets(topology: Topology, ceph: Ceph) -> set[str]:
    """Return the buckets of this cluster's gateway in which it keeps backups."""
    stores = {node: topology.backup.store_of(node) for node in topology.backup.nodes} if topology.backup else {}
    return {
        store.s3.bucket for node, store in stores.items() if store.s3 and is_in_ceph(topology, ceph, node, store)
    }


def check_own_backups(cluster: Cluster) -> Iterator[Problem]:
    """Report a topology whose Ceph has all its backups."""
    topology = cluster.topology
    ceph, backup = topology.ceph, topology.backup
    if ceph and backup and all(is_in_ceph(topology, ceph, node, backup.store_of(node)) for node in backup.nodes):
        message = "all backups are in this cluster's own Ceph, and would be lost with it"
        yield Problem(("backup",), message, "give a backup node a store elsewhere, under `backup.stores`")
