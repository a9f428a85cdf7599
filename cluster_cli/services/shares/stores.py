"""Declare the shares that GlusterFS stores as stores for backups. A backup reads a share through a mount."""

from collections.abc import Iterator

from cluster_cli.contract.stores import Directory, Unsaved
from cluster_cli.services.shares.variables import backup_mount, gluster_shares
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import share_pair_of
from cluster_node.sites.existing import SITE_FILES

ONLY_ACTIVE = "Only the active site can be restored. The other site then copies the restored files."


def stores(topology: Topology) -> Iterator[Directory | Unsaved]:
    """Yield each share. Both sites of a share have their own backups, so that they continue if a site is lost."""
    for name, share in gluster_shares(topology).items():
        path, nodes = backup_mount(topology, name)
        if not nodes:
            yield Unsaved(name, "share", ("shares", name), "only backup nodes could read it")
            continue
        pair = share_pair_of(topology, name)
        has_two_sites = pair is not None
        queue = topology.slurm.unsaved_paths(name, path) if topology.slurm else ()
        yield Directory(
            name=name,
            kind="share",
            place=("shares", name),
            backup=share.backup,
            nodes=nodes,
            kept_on=(pair.data_nodes if pair else share.nodes,),
            paths=(path,),
            exclude=(f"{path}/{SITE_FILES}", *queue) if has_two_sites else queue,
            restore_warning=ONLY_ACTIVE if has_two_sites else "",
            in_rebuild=share.second_site is None,
        )
