"""Rules on shares: a majority of copies, and mount points that hide nothing."""

from collections import Counter
from collections.abc import Iterator
from itertools import combinations
from pathlib import PurePosixPath

from cluster_cli.services.shares.variables import mounts
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.shares import FOLDER, MAX_SHARES, Nfs, Share
from cluster_cli.topology.site_pairs import share_pairs

COPIES = 3  # number of copies of a share, including the arbiter
SYSTEM = ("bin", "boot", "dev", "etc", "lib", "lib32", "lib64", "proc", "root", "run", "sbin", "sys", "tmp", "usr")
# Directories in which other programs keep their files. They cannot be mount points, but directories below them
# can.
CROWDED = {PurePosixPath(path) for path in ("/home", "/media", "/mnt", "/opt", "/srv", "/var")} | {
    PurePosixPath("/var", name) for name in ("backups", "cache", "lib", "log", "mail", "opt", "spool", "tmp")
}


def copies_form_a_majority(topology: Topology) -> Iterator[Problem]:
    """Report shares that have neither three copies, nor two copies and an arbiter."""
    for name, share in topology.shares.items():
        number = len(set(share.nodes))
        if share.arbiter in share.nodes:
            what = f"{share.arbiter} already keeps a copy"
            yield Problem(("shares", name, "arbiter"), what, "use another node")
        elif number == COPIES - 1 and not share.arbiter:
            what = "two copies have no majority if one of them fails"
            yield Problem(("shares", name, "nodes"), what, "add a third node, or set `arbiter`")
        elif number < COPIES - 1:
            what = "the files would be lost if their only node failed"
            yield Problem(("shares", name, "nodes"), what, "use three nodes, or two and an `arbiter`")
        elif number > COPIES:
            what = f"{number} copies are not supported"
            yield Problem(("shares", name, "nodes"), what, "use three nodes")
        elif number == COPIES and share.arbiter:
            what = "three copies have a majority without an arbiter"
            yield Problem(("shares", name, "arbiter"), what, "remove it")


def mount_points_hide_no_system_files(topology: Topology) -> Iterator[Problem]:
    """Report mount points that are directories of the system."""
    for name, share in topology.shares.items():
        if share.mount is None:
            continue
        path, at = PurePosixPath(share.mount.path), ("shares", name, "mount", "path")
        if path.parts[1] in SYSTEM:
            what = f"/{path.parts[1]} belongs to the operating system"
            yield Problem(at, what, "use a new directory, such as /srv/uploads")
        elif path in CROWDED or path.is_relative_to(FOLDER):
            what = f"the share would hide the other files in {path}"
            yield Problem(at, what, "use a new directory, such as /srv/uploads")


def mount_points_are_separate(topology: Topology) -> Iterator[Problem]:
    """Report shares that a node would mount at the same path, or inside each other."""
    reported = set()
    for node in topology.nodes:
        found = [(name, PurePosixPath(path)) for name, (path, _) in mounts(topology, node).items()]
        for i, (name, path) in enumerate(found):
            for other, its_path in found[:i]:
                nested = path.is_relative_to(its_path) or its_path.is_relative_to(path)
                if nested and (name, other) not in reported:
                    reported.add((name, other))
                    at: FieldPath = ("shares", name, "mount", "path")
                    yield Problem(at, f"{node} also mounts {other} at {its_path}", "use separate directories")


def nodes_have_ports_for_all_copies(topology: Topology) -> Iterator[Problem]:
    """Report nodes with more copies than there are ports."""
    number: Counter[str] = Counter()
    for name, share in topology.shares.items():
        for node in set(share.members):
            number[node] += 1
            if number[node] == MAX_SHARES + 1:
                what = f"{node} already has copies of {MAX_SHARES} shares, the maximum"
                yield Problem(("shares", name, "nodes"), what, "use other nodes, or directories of one share")


def shares_have_clients(topology: Topology) -> Iterator[Problem]:
    """Report shares that no client can use."""
    for name, share in topology.shares.items():
        if not share.mount and not share.nfs:
            yield Problem(("shares", name), "no client can use this share", "add `mount`, `nfs` or both")


def load_balancers_lead_to_one_server(topology: Topology) -> Iterator[Problem]:
    """Report load balancers that cannot send all clients to one NFS server."""
    first: dict[str, tuple[str, Share]] = {}
    for name, share in topology.shares.items():
        if share.nfs is None:
            continue
        through, at = share.nfs.through, ("shares", name, "nfs", "through")
        balancer = topology.load_balancers.get(through)
        other, known = first.setdefault(through, (name, share))
        if balancer and balancer.engine == "haproxy" and len(balancer.virtual_ips) != 1:
            what = f"{through} has {len(balancer.virtual_ips) or 'no'} virtual IPs, and NFS needs one"
            yield Problem(at, what, "use another load balancer")
        elif known.nfs and (set(known.nodes), known.nfs.networks) != (set(share.nodes), share.nfs.networks):
            what = f"{through} also serves share {other}, which has other nodes or networks"
            yield Problem(at, what, "use the same nodes and networks, or another load balancer")


def with_common_server(topology: Topology) -> Iterator[tuple[str, Nfs, Nfs, str]]:
    """Yield the pairs of shares that one node serves with NFS. A node has one NFS server for all its shares.

    Yields:
        The name of a share, its NFS settings, those of the other share, and a text that names the common node.
    """
    served = [(name, share.nodes, share.nfs) for name, share in topology.shares.items() if share.nfs]
    for (other, its_nodes, its_nfs), (name, nodes, nfs) in combinations(served, 2):
        if common := [node for node in nodes if node in its_nodes]:
            yield name, nfs, its_nfs, f"{common[0]} also serves share {other}"


def servers_have_one_group_of_clients(topology: Topology) -> Iterator[Problem]:
    """Report shares that clients of another load balancer could mount, because they reach the same server."""
    reasons = {
        name: f"{also}, so the clients of each share could mount the other one"
        for name, nfs, other, also in with_common_server(topology)
        if nfs.through != other.through and set(nfs.networks) != set(other.networks)
    }
    for name, what in reasons.items():
        yield Problem(("shares", name, "nfs", "networks"), what, "use the same networks, or other nodes")


def servers_have_one_keytab(topology: Topology) -> Iterator[Problem]:
    """Report shares with another keytab or realm than a share of the same server."""
    for name, nfs, other, also in with_common_server(topology):
        ours, its = nfs.kerberos, other.kerberos
        if ours and its and (ours.keytab, ours.realm) != (its.keytab, its.realm):
            what = f"{also}, which has another keytab or realm"
            yield Problem(("shares", name, "nfs", "kerberos"), what, "use one keytab and realm, or other nodes")


def both_sites_need_tickets(topology: Topology) -> Iterator[Problem]:
    """Report shares without Kerberos whose other site has it, because both sites serve the same files."""
    for pair in share_pairs(topology).values():
        for name in pair.sites:
            share, other = topology.shares[name], pair.other(name)
            if share.nfs and not share.kerberos and topology.shares[other].kerberos:
                what = f"clients could read the files of {other} here without a Kerberos ticket"
                yield Problem(("shares", name, "nfs"), what, "add `kerberos`")


RULES = (
    shares_have_clients,
    load_balancers_lead_to_one_server,
    servers_have_one_group_of_clients,
    servers_have_one_keytab,
    both_sites_need_tickets,
    copies_form_a_majority,
    mount_points_hide_no_system_files,
    mount_points_are_separate,
    nodes_have_ports_for_all_copies,
)
