"""Build the variables of the role `ceph`."""

from collections.abc import Mapping
from typing import Any

from cluster_cli.contract.certificate_files import folder
from cluster_cli.contract.service import Cluster
from cluster_cli.services.ceph.images import image_row
from cluster_cli.services.ceph.network import DAEMON_PORTS
from cluster_cli.services.ceph.secrets import NAME, accounts
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.ceph import Ceph
from cluster_cli.topology.ceph_nodes import (
    cephfs_shares,
    clients,
    daemons,
    failure_domain,
    image_users,
    osd_sites,
    servers,
)
from cluster_cli.topology.fields import SECOND, mebibytes
from cluster_cli.topology.model import Topology
from cluster_node.ceph.tools import CHECK_BUCKET

MIN_METRICS_SECONDS = 15
# The nodes of a lab share a few processors and one disk, which is nobody's fault.
LAB_OPTIONS = {
    "bluestore_slow_ops_warn_lifetime": 30,
    "mon_data_avail_warn": 5,
    "mon_pg_warn_max_object_skew": 0,
    "mon_warn_on_slow_ping_time": 10_000,
    "osd_mclock_skip_benchmark": "true",
    "osd_memory_target": 1 << 30,
    "osd_pool_default_pg_autoscale_mode": "off",
    "osd_pool_default_pg_num": 4,
}


def timers(seconds: int) -> dict[str, object]:
    """Return the options with which monitors, OSDs and clients all notice a silent daemon within `seconds`."""
    beat = max(1, seconds // 4)
    return {
        "osd_heartbeat_grace": seconds,
        "osd_heartbeat_interval": min(beat, 60),  # the most that Ceph accepts
        "osd_mon_report_interval": beat,
        "mon_osd_adjust_heartbeat_grace": "false",  # or the time would grow with each failure
        "mon_warn_on_slow_ping_time": 1000,  # Ceph's default, which would otherwise shrink with the grace
        "mon_lease": seconds * 3 / 8,  # an election begins after two leases
        "mon_election_timeout": seconds / 4,
        "mon_tick_interval": beat,
        "mon_client_ping_interval": beat,
        "mon_client_ping_timeout": seconds * 3 // 4,
        "mon_client_hunt_interval": beat,
        "mds_beacon_grace": seconds,
        "mds_beacon_interval": beat,
        "mds_beacon_mon_down_grace": seconds // 2,  # or a node with a monitor too would stall files for a minute
        "mon_mgr_beacon_grace": 2 * seconds,
        "mds_reconnect_timeout": 2 * seconds,  # the wait for a client that was on the lost node
    }


def can_replace_a_site(topology: Topology, ceph: Ceph) -> bool:
    """Return whether all copies have a place after the loss of some site. By default, Ceph waits for a site."""
    sites, by_site = osd_sites(topology), failure_domain(topology) == "site"
    places = {site if by_site else node: site for node, site in sites.items() if topology.nodes[node].osd_disks}
    return any(sum(it != lost for it in places.values()) >= ceph.replicas for lost in {*sites.values()} - {None})


def options(topology: Topology, ceph: Ceph) -> dict[str, dict[str, str]]:
    """Return the options for the monitors' database, by section. The user's come last."""
    ours = {
        "osd_pool_default_size": ceph.replicas,
        "auth_allow_insecure_global_id_reclaim": "false",
        "mon_cluster_log_level": "info",
        **({"mon_osd_down_out_subtree_limit": "region"} if can_replace_a_site(topology, ceph) else {}),
        **timers(ceph.failure_timeout // SECOND),
        **(LAB_OPTIONS if topology.traits.disposable else {}),
    }
    sections: dict[str, Mapping[str, object]] = {
        **ceph.settings,
        "global": {**ours, **ceph.settings.get("global", {})},
    }
    return {who: {key: str(value) for key, value in rows.items()} for who, rows in sections.items()}


@cached_per_topology
def layout(topology: Topology) -> dict[str, Any]:
    """Return what all servers know of the cluster."""
    ceph, shares = topology.ceph, cephfs_shares(topology)
    assert ceph
    buckets = {name: list(row.buckets) for name, row in ceph.s3.accounts.items()} if ceph.s3 else {}
    return {
        "daemons": {daemon: list(nodes) for daemon, nodes in daemons(topology).items()},
        "sites": osd_sites(topology),
        "drained": [node for node in ceph.osds if topology.nodes[node].drained],
        "failure_domain": failure_domain(topology),
        "replicas": ceph.replicas,
        "options": options(topology, ceph),
        "own_options": {who: dict(rows) for who, rows in ceph.settings.items()},
        "shares": list(shares),
        "images": {name: mebibytes(image.size) for name, image in ceph.images.items()},
        "accounts": {name: buckets.get(name, [CHECK_BUCKET]) for name in accounts(topology)},
        "clients": {
            node: {
                "shares": [name for name, share in shares.items() if node in share.mounting_nodes],
                "images": bool(images_of(topology, node)),
            }
            for node in clients(topology)
        },
    }


def images_of(topology: Topology, node: str) -> list[str]:
    """Return the images that a node may map."""
    return [name for name, nodes in image_users(topology).items() if node in nodes]


def ceph_vars(cluster: Cluster, ceph: Ceph, node: str) -> dict[str, Any]:
    """Return the variables of the role."""
    topology = cluster.topology
    address_of = address_texts(topology, "storage")
    own = [daemon for daemon, nodes in daemons(topology).items() if node in nodes]
    monitoring = topology.monitoring if "mon" in own else None
    return {
        "ceph_node": node,
        "ceph_address": address_of[node],
        "ceph_monitors": {name: address_of[name] for name in ceph.monitors},
        "ceph_ports": [DAEMON_PORTS[0], DAEMON_PORTS[-1]],
        "ceph_daemons": own,
        "ceph_disks": list(topology.nodes[node].osd_disks) if "osd" in own else [],
        "ceph_gateway": address_texts(topology, "cluster")[node] if "rgw" in own else "",
        "ceph_certificate": folder(NAME),
        "ceph_layout": layout(topology) if node in servers(topology) else {},
        "ceph_is_client": node in clients(topology),
        "ceph_images": [image_row(cluster, node, name) for name in images_of(topology, node)],
        "ceph_is_drained": topology.nodes[node].drained,
        "ceph_metrics_seconds": max(MIN_METRICS_SECONDS, monitoring.interval_seconds) if monitoring else 0,
    }
