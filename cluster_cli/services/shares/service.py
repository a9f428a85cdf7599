"""The service `shares`: GlusterFS on the nodes that store shares, and mounts on the nodes that use shares."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate, SystemAccount
from cluster_cli.contract.picture import Group, Layer, Line, Reading, node_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.shares.alerts import alerts
from cluster_cli.services.shares.clients import client_settings
from cluster_cli.services.shares.drills import drills
from cluster_cli.services.shares.frontends import frontends
from cluster_cli.services.shares.holdings import holdings
from cluster_cli.services.shares.listeners import listeners
from cluster_cli.services.shares.members import members
from cluster_cli.services.shares.precheck import PRECHECK
from cluster_cli.services.shares.rules import RULES
from cluster_cli.services.shares.status import STATUS
from cluster_cli.services.shares.stores import stores
from cluster_cli.services.shares.variables import (
    BRICK_METRICS,
    CERTIFICATE,
    MOUNT_METRICS,
    NFS_UNIT,
    SERVER_UNIT,
    connected_nodes,
    gluster_shares,
    glusterfs_vars,
    nfs_ganesha_vars,
    share_mounts_vars,
)
from cluster_cli.topology.model import Topology
from cluster_cli.topology.shares import BRICKS_DIRECTORY

BRICK_METRICS_UNIT = "cluster-share-copies"
ALL_MOUNTS_UNIT, MOUNT_MONITOR_UNIT = "cluster-shares", "cluster-share-mounts"
CLIENT_PACKAGES = {"": "share_mounts", "ceph": "ceph", "fuse.ceph": "ceph/fuse"}  # by the type of the mount
DATA_ADVICE = {
    "gluster": "To move its files, copy them from a mounted volume first, and later to the new share",
    "nfs": "To move its files, copy them from the exported directories to the new share",
    "rpcbind": "NFS version 3 needs it, also for mounts",
}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the roles that a node needs to store shares, to mount them, and to serve them with NFS."""
    if variables := glusterfs_vars(cluster.topology, node):
        monitored = bool(variables["glusterfs_metrics_seconds"])
        units, files = (
            (SERVER_UNIT, *([BRICK_METRICS_UNIT] if monitored else [])),
            (BRICK_METRICS,) if monitored else (),
        )
        yield Role("glusterfs", variables, ("glusterfs",), units, files)
    if variables := share_mounts_vars(cluster.topology, node):
        files = (MOUNT_METRICS,) if cluster.topology.monitoring else ()
        packages = dict.fromkeys(CLIENT_PACKAGES[row.get("client", "")] for row in variables["share_mounts_list"])
        yield Role("share_mounts", variables, tuple(packages), (ALL_MOUNTS_UNIT, MOUNT_MONITOR_UNIT), files)
    if variables := nfs_ganesha_vars(cluster.topology, node):
        yield Role(
            "nfs_ganesha",
            variables,
            ("nfs_ganesha",),
            (NFS_UNIT,),
            disables=("nfs-ganesha", "nfs-ganesha-lock", "rpcbind"),
            conflicts=("nfs-server",),
        )


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield a certificate if the node stores or mounts a share. GlusterFS connections use mutual TLS."""
    if node in connected_nodes(topology):
        yield Certificate(CERTIFICATE, usage="both")


def picture(topology: Topology) -> Iterator[Group]:
    """Yield each share, with the state of its bricks and mounts."""
    for name, share in topology.shares.items():
        selector, users = f'{{share="{name}"}}', share.mounting_nodes
        unhealed = Reading(
            f"max(cluster_share_unhealed_files{selector})", "<value> to heal", "warn", {0: ("all healed", "ok")}
        )
        bricks = node_line("bricks", f"cluster_share_copy_up{selector}", share.members), Line("files", (unhealed,))
        lines = (
            *(bricks if share.members else ()),
            *(
                [node_line("mounts", f"cluster_share_mounted{selector}", users, "mounted", "not mounted")]
                if users
                else []
            ),
        )
        duties = {share.arbiter: "arbiter"} if share.arbiter else {}
        yield Group(
            ("shares", name),
            f"Share · {name}",
            Layer.DATA,
            share.members or users,
            share.engine,
            duties=duties,
            used_by=users,
            lines=lines,
        )


SHARES = Service(
    name="shares",
    title="Share files",
    roles=("glusterfs", "share_mounts", "nfs_ganesha"),
    on_node=on_node,
    picture=picture,
    rules=RULES,
    frontends=frontends,
    listeners=listeners,
    certificates=certificates,
    client_settings=client_settings,
    members=members,
    holdings=holdings,
    stores=stores,
    alerts=alerts,
    dashboards="cluster_cli.services.shares.dashboards",
    drills=drills,
    status=(STATUS,),
    precheck=PRECHECK,
    stop_if_removed=(NFS_UNIT, ALL_MOUNTS_UNIT, MOUNT_MONITOR_UNIT, SERVER_UNIT, BRICK_METRICS_UNIT),
    independent=True,
    needs=("certificates", "ceph"),
    accounts=lambda topology: [SystemAccount("gluster", "shares")] if gluster_shares(topology) else [],
    data_folders={BRICKS_DIRECTORY: "the files of shares", "/var/lib/glusterd": "the definitions of shares"},
    backed_up=(BRICKS_DIRECTORY,),
    not_backed_up={"/var/lib/glusterd": "`cluster up` creates the definitions again from the topology"},
    data_advice=DATA_ADVICE,
    hooks={"after_stage": "shares.copies:wait_for_shares"},
    without_data=("share_mounts",),
)
