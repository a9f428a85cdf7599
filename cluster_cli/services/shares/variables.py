"""The Ansible variables of the roles `glusterfs`, `share_mounts` and `nfs_ganesha`."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import host_names
from cluster_cli.topology.shares import Share
from cluster_cli.topology.site_pairs import share_pair_of

CERTIFICATE = "glusterfs"
OLD_RELEASE = "bookworm"  # it has GlusterFS 10; all other systems have GlusterFS 11
BACKUP_MOUNTS = "/run/cluster-share-backups"
SERVER_UNIT, NFS_UNIT = "glusterd", "cluster-nfs"
BRICK_METRICS, MOUNT_METRICS = "/run/cluster-share-copies/copies.prom", "/run/cluster-share-mounts/mounts.prom"


def gluster_shares(topology: Topology) -> dict[str, Share]:
    """Return the shares that GlusterFS stores. The others are only mounted by this service."""
    return {name: share for name, share in topology.shares.items() if share.engine == "glusterfs"}


@cached_per_topology
def pool_servers(topology: Topology) -> tuple[str, ...]:
    """Return all nodes that have a brick (a copy of a share). These nodes form one GlusterFS storage pool."""
    return tuple(dict.fromkeys(node for share in topology.shares.values() for node in share.members))


@cached_per_topology
def connected_nodes(topology: Topology) -> tuple[str, ...]:
    """Return all nodes that connect to the storage pool: its servers, and the nodes that mount a share."""
    clients = (node for share in gluster_shares(topology).values() for node in share.mounting_nodes)
    return tuple(dict.fromkeys((*pool_servers(topology), *clients)))


def mounts(topology: Topology, node: str) -> dict[str, tuple[str, Share]]:
    """Return (mount point, share) for each share that a node mounts, by the share's name."""
    found = {}
    for name, share in topology.shares.items():
        path, readers = backup_mount(topology, name)
        if share.mount and node in share.mount.nodes:
            found[name] = share.mount.path, share
        elif topology.backup and share.backup is not False and node in readers:
            found[name] = path, share
    return found


def backup_mount(topology: Topology, name: str) -> tuple[str, tuple[str, ...]]:
    """Return the mount point through which a share is backed up, and the nodes on which it is read.

    If no node but a backup node mounts the share, its own nodes mount it, in a directory that only root can enter.
    """
    share, backup_nodes = topology.shares[name], topology.backup.nodes if topology.backup else ()
    if share.mount and (clients := tuple(node for node in share.mount.nodes if node not in backup_nodes)):
        return share.mount.path, clients
    return f"{BACKUP_MOUNTS}/{name}", tuple(node for node in share.nodes if node not in backup_nodes)


def node_addresses(address_of: Mapping[str, str], nodes: Iterable[str]) -> Iterator[str]:
    """Yield the addresses of these nodes."""
    return (address_of[node] for node in dict.fromkeys(nodes) if node in address_of)


def metrics_interval(topology: Topology) -> int:
    """Return the interval in seconds at which metrics are collected; 0 without monitoring."""
    return topology.monitoring.interval_seconds if topology.monitoring else 0


def management_tls(topology: Topology) -> list[str]:
    """Return the certificate and the CA for the connections to glusterd; empty if they are not encrypted."""
    return [] if topology.network.trusted else [folder(CERTIFICATE), CA_FILE]


def glusterfs_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of role glusterfs; empty if the node has no brick."""
    if node not in pool_servers(topology):
        return {}
    address_of = address_texts(topology, "cluster")
    return {
        "glusterfs_address": address_of[node],
        "glusterfs_peers": list(node_addresses(address_of, pool_servers(topology))),
        "glusterfs_shares": [
            volume_entry(topology, address_of, name, share) for name, share in gluster_shares(topology).items()
        ],
        "glusterfs_certificate": folder(CERTIFICATE),
        "glusterfs_authority": CA_FILE,
        "glusterfs_management_tls": management_tls(topology),
        "glusterfs_metrics_seconds": metrics_interval(topology),
    }


def volume_entry(topology: Topology, address_of: Mapping[str, str], name: str, share: Share) -> dict[str, Any]:
    """Return a share's entry in `glusterfs_shares`, with the addresses and certificate names that may connect."""
    allowed = tuple(dict.fromkeys((*share.members, *share.mounting_nodes)))
    return {
        "name": name,
        "nodes": list(node_addresses(address_of, share.members)),
        "arbiter": share.arbiter is not None,
        "two_sites": share_pair_of(topology, name) is not None,
        "allowed_addresses": list(node_addresses(address_of, allowed)),
        "allowed_names": [common_name(topology, node) for node in allowed],
    }


def common_name(topology: Topology, node: str) -> str:
    """Return the CN of a node's certificate: the node's alphabetically first host name, cut to 64 characters."""
    return min(host_names(topology, node))[:64]


def share_mounts_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of role share_mounts; empty if the node mounts no share."""
    node_mounts, address_of = mounts(topology, node), address_texts(topology, "cluster")
    if not node_mounts:
        return {}
    # A container cannot use the kernel's client.
    ceph_client = {"client": "fuse.ceph" if topology.shares_kernel(node) else "ceph", "user": f"node-{node}"}
    return {
        **({"share_mounts_management_tls": management_tls(topology)} if node in connected_nodes(topology) else {}),
        "share_mounts_list": [
            {"name": name, "path": path, "servers": list(node_addresses(address_of, share.members))}
            | (ceph_client if share.engine == "cephfs" else {})
            | ({"private": True} if path.startswith(BACKUP_MOUNTS) else {})
            for name, (path, share) in node_mounts.items()
        ],
    }


def nfs_ganesha_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of role nfs_ganesha; empty if the node serves no share with NFS."""
    served = [name for name, share in topology.shares.items() if share.nfs and node in share.nodes]
    if not served:
        return {}
    return {
        "nfs_ganesha_address": address_texts(topology, "cluster")[node],
        "nfs_ganesha_shares": served,
        **kerberos_vars(topology, served),
    }


def kerberos_vars(topology: Topology, served: Iterable[str]) -> dict[str, Any]:
    """Return the Kerberos variables of an NFS server. The server uses one keytab for all shares with Kerberos."""
    protected = {name: kerberos for name in served if (kerberos := topology.shares[name].kerberos)}
    if not protected:
        return {}
    first = next(iter(protected.values()))
    return {
        "nfs_ganesha_security": {name: kerberos.security for name, kerberos in protected.items()},
        "nfs_ganesha_realm": first.realm,
        "nfs_ganesha_keytab_secret": first.keytab,
    }
