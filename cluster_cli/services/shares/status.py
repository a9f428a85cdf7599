"""The state of shares: their copies, the files that are not healed, and the mounts."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.contract.host import Host
from cluster_cli.contract.members import majority
from cluster_cli.contract.status import Answers, Status, StatusProblem, reachable
from cluster_cli.topology.model import Topology
from cluster_cli.topology.shares import Share

# Names of the two questions; PROGRAMS has the role and program of each.
COPIES, MOUNTS = "share copies", "share mounts"
PROGRAMS = {COPIES: ("glusterfs", "glusterfs"), MOUNTS: ("share_mounts", "share-mounts")}


def questions(_: Topology, host: Host) -> dict[str, str]:
    """Return the commands for nodes with copies or mounts."""
    return {
        question: f"python3 -IB /usr/local/lib/cluster/{program} state"
        for question, (role, program) in PROGRAMS.items()
        if role in host.groups
    }


def describe(answers: Answers) -> dict[str, Any]:
    """Return the state of each share."""
    copies: dict[str, Any] = {node: outcome.json({}) for node, outcome in answers.to(COPIES).items()}
    mounts: dict[str, Any] = {node: outcome.json({}) for node, outcome in answers.to(MOUNTS).items()}
    return {name: described(answers.topology, name, copies, mounts) for name in answers.topology.shares}


def described(
    topology: Topology,
    name: str,
    copies: Mapping[str, Mapping[str, Any]],
    mounts: Mapping[str, Mapping[str, Any]],
) -> dict[str, Any]:
    """Return the state of a share.

    `copies` and `mounts` have the answers of the nodes, by node and then by share.
    """
    share = topology.shares[name]
    found = {node: copies.get(node, {}).get(name) for node in share.members}
    up = {node: bool(row and row["up"]) for node, row in found.items()}
    return {
        "path": share.mount.path if share.mount else None,
        "nfs": nfs_address(topology, name, share),
        "arbiter": share.arbiter,
        "majority": sum(up.values()) >= majority(up),
        "unhealed": max((row["unhealed"] for row in found.values() if row), default=0),
        "copies": up,
        "mounts": {node: bool(mounts.get(node, {}).get(name)) for node in share.mounting_nodes},
    }


def nfs_address(topology: Topology, name: str, share: Share) -> str | None:
    """Return what clients outside the cluster mount, in the format "ADDRESS:PATH"; None without NFS."""
    host = share.kerberos.host if share.kerberos else nfs_virtual_ip(topology, share)  # tickets need the name
    return f"{host}:/{name}" if host else None


def nfs_virtual_ip(topology: Topology, share: Share) -> str:
    """Return the virtual IP for the NFS clients of a share; empty without NFS."""
    balancer = topology.load_balancers.get(share.nfs.through) if share.nfs else None
    return str(balancer.virtual_ips[0].address) if balancer and balancer.virtual_ips else ""


def problems(_: Topology, document: Mapping[str, Any]) -> Iterator[StatusProblem]:
    """Yield each problem. Unreachable nodes are reported elsewhere."""
    answering = reachable(document)
    for name, row in document["shares"].items():
        if not row["majority"]:
            text = f"share {name}: most of its copies are down, so it cannot be used"
            yield StatusProblem(text, "cluster up")
        for node, up in row["copies"].items():
            if not up and answering.get(node):
                yield StatusProblem(f"{node}: its copy of share {name} is down", "cluster up")
        if row["unhealed"]:
            text = f"share {name}: {row['unhealed']} files are not yet the same in all copies"
            yield StatusProblem(text, "cluster status --watch")
        for node, mounted in row["mounts"].items():
            if not mounted and answering.get(node):
                text = f"{node}: share {name} is not mounted at {row['path']}"
                yield StatusProblem(text, f"cluster logs -n {node} -s cluster-share-mounts")


def rows(shares: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the copies and the mounts of each share for `cluster status`."""
    for name, row in shares.items():
        states = [f"{node} {'up' if up else 'DOWN'}" for node, up in row["copies"].items()]
        if row["unhealed"]:
            states.append(f"{row['unhealed']} files to heal")
        yield f"share {name}", ", ".join(states)
        mounted = [node if found else f"{node} NOT MOUNTED" for node, found in row["mounts"].items()]
        if row["path"]:
            yield f"  at {row['path']}", ", ".join(mounted)
        if row["nfs"]:
            yield "  with NFS", row["nfs"]


STATUS = Status("shares", questions, describe, problems, rows)
