"""Every share is backed up through a mount, unless it says `backup: false`."""

from cluster_cli.contract.backed_up import stores_by_name
from cluster_cli.render.load import parse
from cluster_cli.services.shares.variables import share_mounts_vars
from tests.paths import ROOT

BASE = """\
name: shop
provider: podman
nodes: {"fs[1:3]": {}, web1: {}, bak1: {}}
load_balancers:
  files: {nodes: [fs1, fs2], virtual_ips: [{address: 10.89.9.100}]}
network: {subnet: 10.89.9.0/24}
backup: {nodes: [bak1]}
shares:
  uploads:
    nodes: [fs1, fs2]
    arbiter: fs3
"""
NFS = "    nfs: {through: files, networks: [192.0.2.0/24]}\n"
PRIVATE = "/run/cluster-share-backups/uploads"


def mounted_on(*nodes):
    return f"    mount: {{path: /srv/uploads, nodes: [{', '.join(nodes)}]}}\n"


def mount_points(topology):
    rows = {node: share_mounts_vars(topology, node).get("share_mounts_list", ()) for node in topology.nodes}
    return {node: row["path"] for node, listed in rows.items() for row in listed}


def test_a_share_is_read_on_its_clients_but_not_on_a_backup_node():
    topology = parse(BASE + NFS + mounted_on("bak1", "web1"))
    store = stores_by_name(topology)["uploads"]
    assert (store.nodes, store.paths) == (("web1",), ("/srv/uploads",))
    assert mount_points(topology) == {"web1": "/srv/uploads", "bak1": "/srv/uploads"}


def test_a_share_with_only_nfs_is_mounted_on_its_replicas():
    topology = parse(BASE + NFS)
    store = stores_by_name(topology)["uploads"]
    assert (store.nodes, store.paths) == (("fs1", "fs2"), (PRIVATE,))
    assert mount_points(topology) == {"fs1": PRIVATE, "fs2": PRIVATE}


def test_a_share_without_a_backup_gets_no_further_mount():
    other = "  scans: {nodes: ['fs[1:3]'], mount: {path: /srv/scans, nodes: [web1]}}\n"
    topology = parse(BASE + NFS + "    backup: false\n" + other)
    assert list(stores_by_name(topology)) == ["scans"]
    assert mount_points(topology) == {"web1": "/srv/scans"}


def test_both_sites_are_backed_up_and_a_rebuild_restores_the_first():
    text = (ROOT / "tests/golden/inventories/share-sites.yml").read_text()
    topology = parse(text.replace("\nnodes:\n", "\nbackup: {nodes: [bak1]}\nnodes:\n  bak1: {}\n"))
    (second, site), stores = (
        next((name, share.second_site) for name, share in topology.shares.items() if share.second_site),
        stores_by_name(topology),
    )
    assert (stores[site.of].in_rebuild, stores[second].in_rebuild) == (True, False)
    assert stores[second].exclude == (f"{stores[second].paths[0]}/.cluster-site",)
