"""Validation rules for shares: the number of replicas, the mount points, and NFS access."""

from collections import Counter
from collections.abc import Iterator
from itertools import combinations
from pathlib import PurePosixPath

from cluster_cli.services.shares.variables import gluster_shares, mounts
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.shares import BRICKS_DIRECTORY, MAX_SHARES, Nfs, Share
from cluster_cli.topology.site_pairs import share_pairs

BRICK_COUNT = 3  # number of bricks (GlusterFS copies) that a share must have, including the arbiter's
SYSTEM_DIRECTORIES = (
    "bin",
    "boot",
    "dev",
    "etc",
    "lib",
    "lib32",
    "lib64",
    "proc",
    "root",
    "run",
    "sbin",
    "sys",
    "tmp",
    "usr",
)
# Directories in which other programs keep their files. A share cannot be mounted on one of them, but it can be
# mounted on a subdirectory.
SHARED_DIRECTORIES = {PurePosixPath(path) for path in ("/home", "/media", "/mnt", "/opt", "/srv", "/var")} | {
    PurePosixPath("/var", name) for name in ("backups", "cache", "lib", "log", "mail", "opt", "spool", "tmp")
}


def bricks_form_a_majority(topology: Topology) -> Iterator[Problem]:
    """Report shares with an unsupported number of nodes.

    A share needs either three replicas, or two replicas and an arbiter (a node that only votes).
    """
    for name, share in gluster_shares(topology).items():
        replicas = len(set(share.nodes))
        if not replicas:
            yield Problem(("shares", name, "nodes"), "is required but missing", "add it")
        elif share.arbiter in share.nodes:
            message = f"{share.arbiter} already stores a replica of this share"
            yield Problem(("shares", name, "arbiter"), message, "use another node")
        elif replicas == BRICK_COUNT - 1 and not share.arbiter:
            message = "with two replicas, there is no majority if one of them fails"
            yield Problem(("shares", name, "nodes"), message, "add a third node, or set `arbiter`")
        elif replicas < BRICK_COUNT - 1:
            message = "the files would be lost if their only node failed"
            yield Problem(("shares", name, "nodes"), message, "use three nodes, or two and an `arbiter`")
        elif replicas > BRICK_COUNT:
            message = f"{replicas} replicas are not supported"
            yield Problem(("shares", name, "nodes"), message, "use three nodes")
        elif replicas == BRICK_COUNT and share.arbiter:
            message = "a share with three replicas needs no arbiter"
            yield Problem(("shares", name, "arbiter"), message, "remove it")


def cephfs_has_only_mounts(topology: Topology) -> Iterator[Problem]:
    """Report the fields of GlusterFS in a share that Ceph stores, and a copy of such a share."""
    for name, share in topology.shares.items():
        for field in ("nodes", "arbiter", "nfs", "second_site") if share.engine == "cephfs" else ():
            if getattr(share, field):
                yield Problem(("shares", name, field), "applies only to `engine: glusterfs`", "remove it")
        first = topology.shares.get(share.second_site.of) if share.second_site else None
        if first and first.engine == "cephfs":
            yield Problem(("shares", name, "second_site"), "a share in Ceph has no second site", "remove it")


def mount_points_hide_no_system_files(topology: Topology) -> Iterator[Problem]:
    """Report mount points that would hide the files of the operating system or of other programs."""
    for name, share in topology.shares.items():
        if share.mount is None:
            continue
        path, field_path = PurePosixPath(share.mount.path), ("shares", name, "mount", "path")
        if path.parts[1] in SYSTEM_DIRECTORIES:
            message = f"/{path.parts[1]} belongs to the operating system"
            yield Problem(field_path, message, "use a new directory, such as /srv/uploads")
        elif path in SHARED_DIRECTORIES or path.is_relative_to(BRICKS_DIRECTORY):
            message = f"the share would hide the other files in {path}"
            yield Problem(field_path, message, "use a new directory, such as /srv/uploads")


def mount_points_are_separate(topology: Topology) -> Iterator[Problem]:
    """Report shares that a node would mount at the same path, or inside each other."""
    reported = set()
    for node in topology.nodes:
        mount_points = [(name, PurePosixPath(path)) for name, (path, _) in mounts(topology, node).items()]
        for i, (name, path) in enumerate(mount_points):
            for other, other_path in mount_points[:i]:
                nested = path.is_relative_to(other_path) or other_path.is_relative_to(path)
                if nested and (name, other) not in reported:
                    reported.add((name, other))
                    field_path: FieldPath = ("shares", name, "mount", "path")
                    yield Problem(
                        field_path, f"{node} also mounts {other} at {other_path}", "use separate directories"
                    )


def nodes_have_ports_for_all_bricks(topology: Topology) -> Iterator[Problem]:
    """Report nodes that store too many shares. Each share's brick needs a port, and the ports are limited."""
    brick_counts: Counter[str] = Counter()
    for name, share in topology.shares.items():
        for node in set(share.members):
            brick_counts[node] += 1
            if brick_counts[node] == MAX_SHARES + 1:
                message = f"{node} already stores {MAX_SHARES} shares, which is the maximum"
                yield Problem(
                    ("shares", name, "nodes"), message, "use other nodes, or subdirectories of one share"
                )


def shares_have_clients(topology: Topology) -> Iterator[Problem]:
    """Report shares that no client can use."""
    for name, share in topology.shares.items():
        if not share.mount and not share.nfs:
            yield Problem(("shares", name), "no client can use this share", "add `mount`, `nfs` or both")


def load_balancers_use_one_server(topology: Topology) -> Iterator[Problem]:
    """Report load balancers that cannot send all clients to one NFS server."""
    first_shares: dict[str, tuple[str, Share]] = {}
    for name, share in topology.shares.items():
        if share.nfs is None:
            continue
        through, field_path = share.nfs.through, ("shares", name, "nfs", "through")
        balancer = topology.load_balancers.get(through)
        other, other_share = first_shares.setdefault(through, (name, share))
        if balancer and balancer.engine == "haproxy" and len(balancer.virtual_ips) != 1:
            message = f"{through} has {len(balancer.virtual_ips) or 'no'} virtual IPs, but NFS needs exactly one"
            yield Problem(field_path, message, "use another load balancer")
        elif other_share.nfs and (set(other_share.nodes), other_share.nfs.networks) != (
            set(share.nodes),
            share.nfs.networks,
        ):
            message = f"{through} also serves share {other}, which has different nodes or networks"
            yield Problem(field_path, message, "use the same nodes and networks, or another load balancer")


def shares_with_common_server(topology: Topology) -> Iterator[tuple[str, Nfs, Nfs, str]]:
    """Yield the pairs of shares that one node serves with NFS. A node has one NFS server for all its shares.

    Yields:
        The name of a share, its NFS settings, the other share's NFS settings, and a phrase for messages that
        names the common node.
    """
    served = [(name, share.nodes, share.nfs) for name, share in topology.shares.items() if share.nfs]
    for (other, other_nodes, other_nfs), (name, nodes, nfs) in combinations(served, 2):
        if common := [node for node in nodes if node in other_nodes]:
            yield name, nfs, other_nfs, f"{common[0]} also serves share {other}"


def servers_have_one_group_of_clients(topology: Topology) -> Iterator[Problem]:
    """Report shares that have the same NFS server, but different load balancers and client networks.

    Through the common NFS server, the clients of each such share could also mount the other share.
    """
    reasons = {
        name: f"{overlap}, so the clients of each share could mount the other one"
        for name, nfs, other, overlap in shares_with_common_server(topology)
        if nfs.through != other.through and set(nfs.networks) != set(other.networks)
    }
    for name, message in reasons.items():
        yield Problem(("shares", name, "nfs", "networks"), message, "use the same networks, or other nodes")


def servers_have_one_keytab(topology: Topology) -> Iterator[Problem]:
    """Report shares whose keytab or realm differs from that of another share on the same NFS server."""
    for name, nfs, other, overlap in shares_with_common_server(topology):
        kerberos, other_kerberos = nfs.kerberos, other.kerberos
        if (
            kerberos
            and other_kerberos
            and (kerberos.keytab, kerberos.realm) != (other_kerberos.keytab, other_kerberos.realm)
        ):
            message = f"{overlap}, which has a different keytab or realm"
            yield Problem(("shares", name, "nfs", "kerberos"), message, "use one keytab and realm, or other nodes")


def both_sites_require_kerberos(topology: Topology) -> Iterator[Problem]:
    """Report shares that require Kerberos at only one site, although both sites serve the same files."""
    for pair in share_pairs(topology).values():
        for name in pair.sites:
            share, other = topology.shares[name], pair.other(name)
            if share.nfs and not share.kerberos and topology.shares[other].kerberos:
                message = f"clients could read the files of {other} here without a Kerberos ticket"
                yield Problem(("shares", name, "nfs"), message, "add `kerberos`")


RULES = (
    shares_have_clients,
    load_balancers_use_one_server,
    servers_have_one_group_of_clients,
    servers_have_one_keytab,
    both_sites_require_kerberos,
    bricks_form_a_majority,
    cephfs_has_only_mounts,
    mount_points_hide_no_system_files,
    mount_points_are_separate,
    nodes_have_ports_for_all_bricks,
)
