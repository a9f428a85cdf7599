"""Declare the shares, images and buckets in Ceph as stores for backups."""

from collections.abc import Iterator

from cluster_cli.contract.mounts import mounted_store
from cluster_cli.contract.stores import DataStore, Directory, DirectorySnapshot, Objects, Unsaved
from cluster_cli.services.ceph.own_backups import repository_buckets
from cluster_cli.services.ceph.secrets import SECTION
from cluster_cli.topology.ceph import Ceph, Gateway
from cluster_cli.topology.ceph_nodes import cephfs_shares, image_users
from cluster_cli.topology.model import Topology
from cluster_node.share_mounts.cephfs import view

SHARE_PROGRAM = "python3 -IB /usr/local/lib/cluster/share-mounts"
NOT_MOUNTED = "no node mounts it"


def stores(topology: Topology) -> Iterator[DataStore | Unsaved]:
    """Yield the stores. Pacemaker declares the images that its groups mount."""
    if not (ceph := topology.ceph):
        return
    yield from shares(topology)
    for name, image in ceph.images.items():
        place = (*SECTION, "images", name)
        if image.mount:
            store = mounted_store(name, (*place, "mount"), image.mount.node, image.mount.path, image.mount)
            yield store.model_copy(update={"kept_on": ceph.kept_on})
        elif name not in image_users(topology):
            yield Unsaved(name, "image", place, NOT_MOUNTED)
    yield from buckets(topology, ceph, ceph.s3) if ceph.s3 else ()


def shares(topology: Topology) -> Iterator[Directory | Unsaved]:
    """Yield the shares. A backup reads a snapshot."""
    for name, share in cephfs_shares(topology).items():
        if not share.mount:
            yield Unsaved(name, "share", ("shares", name), NOT_MOUNTED)
            continue
        yield Directory(
            name=name,
            kind="share",
            place=("shares", name),
            backup=share.backup,
            nodes=share.mount.nodes,
            kept_on=topology.ceph.kept_on if topology.ceph else None,
            paths=(share.mount.path,),
            exclude=topology.slurm.unsaved_paths(name, share.mount.path) if topology.slurm else (),
            snapshot=DirectorySnapshot(
                create=f"{SHARE_PROGRAM} snapshot {name}",
                remove=f"{SHARE_PROGRAM} release {name}",
                path=view(name),
            ),
        )


def buckets(topology: Topology, ceph: Ceph, gateway: Gateway) -> Iterator[Objects | Unsaved]:
    """Yield each listed bucket, and for each account the buckets that its clients have created."""
    repositories = repository_buckets(topology, ceph)
    for name, account in gateway.accounts.items():
        place = (*SECTION, "s3", "accounts", name)
        for bucket in (*account.buckets, ""):
            if bucket in repositories:
                yield Unsaved(bucket, "bucket", place, "it holds this cluster's backups")
                continue
            yield Objects(
                name=bucket.replace(".", "-") or f"{name}-other-buckets",
                kind="bucket",
                place=place,
                backup=account.backup,
                nodes=gateway.nodes,
                kept_on=ceph.kept_on,
                program="ceph.objects",
                arguments=(name, bucket) if bucket else (name, *(f"--except={it}" for it in sorted(repositories))),
            )
