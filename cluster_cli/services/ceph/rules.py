"""Validate the section `ceph`, and the nodes' `osd_disks`."""

from collections.abc import Iterator

from cluster_cli.contract.drills import MIN_VOTERS
from cluster_cli.contract.software import Software
from cluster_cli.services.ceph.secrets import NAME, SECTION
from cluster_cli.topology.addresses import separate_addresses
from cluster_cli.topology.ceph import Ceph, Gateway
from cluster_cli.topology.ceph_nodes import all_nodes, cephfs_shares, failure_domain, osd_sites
from cluster_cli.topology.disks import LAB_DISK, UNSTABLE_NAME
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_node.ceph.tools import CHECK_ACCOUNT, CHECK_BUCKET

# The beginnings of options that `cluster` writes into ceph.conf, or derives from another field.
FIXED_OPTIONS = {
    "auth_c": "all daemons and clients authenticate",
    "auth_service": "all daemons and clients authenticate",
    "cluster_network": "set `networks.storage`",
    "ms_bind": "the firewall knows these ports",
    "ms_client_mode": "all traffic is encrypted",
    "ms_cluster_mode": "all traffic is encrypted",
    "ms_mon_": "all traffic is encrypted",
    "ms_service_mode": "all traffic is encrypted",
    "osd_pool_default_crush_rule": "set `ceph.failure_domain`",
    "osd_pool_default_min_size": "with fewer copies, one more failure would lose acknowledged writes",
    "osd_pool_default_size": "set `ceph.replicas`",
    "public_": "set `networks.storage`",
    "rgw_frontends": "set `ceph.s3.port`",
}


def rules(topology: Topology) -> Iterator[Problem]:
    """Report all problems of Ceph."""
    if not (ceph := topology.ceph):
        for name in cephfs_shares(topology):
            yield Problem(("shares", name, "engine"), "needs the section `ceph`", "add it")
        return
    yield from check_redundancy(topology, ceph)
    yield from check_disks(topology, ceph)
    yield from check_network(topology)
    yield from check_buckets(ceph.s3) if ceph.s3 else ()
    for who, rows in ceph.settings.items():
        for key in rows:
            if reason := next((text for start, text in FIXED_OPTIONS.items() if key.startswith(start)), ""):
                yield Problem((*SECTION, "settings", who, key), "`cluster` sets this", f"remove it; {reason}")


def check_redundancy(topology: Topology, ceph: Ceph) -> Iterator[Problem]:
    """Report a cluster that the loss of one node would stop, or that has no room for its copies."""
    if len({*ceph.monitors}) < MIN_VOTERS:
        yield Problem((*SECTION, "monitors"), "Ceph would stop if one of them failed", "list three, or five")
    for field in ("managers", "metadata_servers"):
        if len({*getattr(ceph, field)}) == 1:
            yield Problem((*SECTION, field), "no other node could take over", "list two or more, or remove it")
    sites = osd_sites(topology)
    places: set[str | None] = {node for node in sites if topology.nodes[node].osd_disks}
    if len(sites) < len({*ceph.osds}):
        return  # another rule reports the unknown node
    if (domain := failure_domain(topology)) == "site":
        if missing := [node for node, site in sites.items() if not site]:
            yield Problem((*SECTION, "failure_domain"), f"{missing[0]} has no site", "give it one, or use `node`")
            return
        places = {site for node, site in sites.items() if node in places}
    if len(places) < ceph.replicas:
        message = f"{ceph.replicas} copies need as many {domain}s with disks, but Ceph would have {len(places)}"
        yield Problem((*SECTION, "osds"), message, f"add a {domain}, or list disks in the nodes' `osd_disks`")


def check_disks(topology: Topology, ceph: Ceph) -> Iterator[Problem]:
    """Report disks that are listed twice, that a lab node lacks, or whose name can change at a reboot."""
    for name in (name for name in dict.fromkeys(ceph.osds) if name in topology.nodes):
        node = topology.nodes[name]
        in_lab = [f"{LAB_DISK}{disk}" for disk in node.disks]
        for index, disk in enumerate(node.osd_disks):
            path = ("nodes", name, "osd_disks", index)
            if disk in node.osd_disks[:index]:
                yield Problem(path, "is listed twice", "remove one")
            elif topology.shares_kernel(name) and disk not in in_lab:
                hint = did_you_mean(disk, in_lab) or f"add `disks: {{a: {{size: 2g}}}}`, and use {LAB_DISK}a"
                yield Problem(path, f"{name} has no such disk", hint)
            elif UNSTABLE_NAME.fullmatch(disk):
                yield Problem(path, "can be another disk after a reboot", "use a name in /dev/disk/by-id")


def check_network(topology: Topology) -> Iterator[Problem]:
    """Report nodes of Ceph that are not on the storage network, if there is one."""
    connected = separate_addresses(topology, "storage") if topology.networks.storage else topology.nodes
    if missing := [node for node in all_nodes(topology) if node in topology.nodes and node not in connected]:
        message = f"Ceph uses this network, but it does not reach {', '.join(missing)}"
        yield Problem(
            ("networks", "storage"), message, "add them to its `nodes`, or give them `addresses.storage`"
        )


def check_buckets(gateway: Gateway) -> Iterator[Problem]:
    """Report buckets with two owners, and the name of the account for checks."""
    owners = {CHECK_BUCKET: CHECK_ACCOUNT}
    for name, account in gateway.accounts.items():
        path = (*SECTION, "s3", "accounts", name)
        if name == CHECK_ACCOUNT:
            yield Problem(path, "`cluster` needs this name for its checks", "use another name")
        for index, bucket in enumerate(account.buckets):
            if bucket in owners:
                message = f"the account {owners[bucket]} already has this bucket"
                yield Problem((*path, "buckets", index), message, "use another name")
            owners.setdefault(bucket, name)


def software(topology: Topology) -> Iterator[Software]:
    """Yield the packages that some systems lack."""
    yield Software((), tuple(all_nodes(topology)), NAME, "Ceph")
