"""Derive from the topology what each node does in Ceph."""

from collections.abc import Mapping

from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.shares import Share


def cephfs_shares(topology: Topology) -> dict[str, Share]:
    """Return the shares that Ceph stores."""
    return {name: share for name, share in topology.shares.items() if share.engine == "cephfs"}


@cached_per_topology
def daemons(topology: Topology) -> Mapping[str, tuple[str, ...]]:
    """Return the nodes of each kind of daemon, by Ceph's name for that kind."""
    if not (ceph := topology.ceph):
        return {}
    return {
        "mon": ceph.monitors,
        "mgr": ceph.managers or ceph.monitors,
        "osd": ceph.osds,
        "mds": (ceph.metadata_servers or ceph.monitors) if cephfs_shares(topology) else (),
        "rgw": ceph.s3.nodes if ceph.s3 else (),
    }


@cached_per_topology
def servers(topology: Topology) -> tuple[str, ...]:
    """Return the nodes that run a daemon."""
    return tuple(dict.fromkeys(node for nodes in daemons(topology).values() for node in nodes))


@cached_per_topology
def image_users(topology: Topology) -> Mapping[str, tuple[str, ...]]:
    """Return the nodes that may map each image."""
    images, pacemaker = topology.ceph.images if topology.ceph else {}, topology.pacemaker
    found: dict[str, tuple[str, ...]] = {name: (row.mount.node,) for name, row in images.items() if row.mount}
    for group in pacemaker.groups.values() if pacemaker else ():
        if pacemaker and group.filesystem and group.filesystem.rbd:
            found[group.filesystem.rbd] = pacemaker.nodes_of(group)
    return found


@cached_per_topology
def clients(topology: Topology) -> tuple[str, ...]:
    """Return the nodes that mount a share, or map an image."""
    groups = (*(row.mounting_nodes for row in cephfs_shares(topology).values()), *image_users(topology).values())
    return tuple(dict.fromkeys(node for nodes in groups for node in nodes)) if topology.ceph else ()


@cached_per_topology
def all_nodes(topology: Topology) -> tuple[str, ...]:
    """Return the servers and the clients."""
    return tuple(dict.fromkeys((*servers(topology), *clients(topology))))


def osd_sites(topology: Topology) -> dict[str, str | None]:
    """Return the site of each node that stores data."""
    return {node: topology.nodes[node].site for node in daemons(topology).get("osd", ()) if node in topology.nodes}


def failure_domain(topology: Topology) -> str:
    """Return "node" or "site"."""
    assert topology.ceph
    sites = {*osd_sites(topology).values()}
    has_sites = None not in sites and len(sites) >= topology.ceph.replicas
    return topology.ceph.failure_domain or ("site" if has_sites else "node")
