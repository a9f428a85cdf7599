"""The state of shares: their bricks (each node's copy), the files that differ between bricks, and the mounts."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, TypedDict

from cluster_cli.contract.document import Document, node_reachability
from cluster_cli.contract.host import Host
from cluster_cli.contract.members import majority
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import UNKNOWN, state_text, unknown_nodes, unknown_problem
from cluster_cli.topology.model import Topology
from cluster_cli.topology.shares import Share

# Names of the two status queries. PROGRAMS maps each query to its role and its program.
BRICKS_QUERY, MOUNTS_QUERY = "share copies", "share mounts"
PROGRAMS = {BRICKS_QUERY: ("glusterfs", "glusterfs"), MOUNTS_QUERY: ("share_mounts", "share-mounts")}


class ShareRow(TypedDict):
    """A share's entry in the status document."""

    path: str | None
    nfs: str | None
    arbiter: str | None
    majority: bool
    unhealed: int
    copies: dict[str, bool]
    mounts: dict[str, bool]
    unknown: list[str]


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the commands that report the state of a node's bricks and mounts, by query name."""
    return {
        query: f"python3 -IB /usr/local/lib/cluster/{program} state"
        for query, (role, program) in PROGRAMS.items()
        if role in host.groups
    }


def describe(answers: QueryResults) -> dict[str, ShareRow]:
    """Return the state of each share."""
    bricks: dict[str, Any] = {node: outcome.json({}) for node, outcome in answers.for_query(BRICKS_QUERY).items()}
    mounts: dict[str, Any] = {node: outcome.json({}) for node, outcome in answers.for_query(MOUNTS_QUERY).items()}
    return {
        name: describe_share(answers.topology, name, bricks, mounts, silent_nodes(answers, share))
        for name, share in answers.topology.shares.items()
    }


def silent_nodes(answers: QueryResults, share: Share) -> list[str]:
    """Return the nodes that could not be asked about their brick or their mount."""
    bricks = unknown_nodes(answers.for_query(BRICKS_QUERY), share.members)
    return list(dict.fromkeys(bricks + unknown_nodes(answers.for_query(MOUNTS_QUERY), share.mounting_nodes)))


def describe_share(
    topology: Topology,
    name: str,
    bricks: Mapping[str, Mapping[str, Any]],
    mounts: Mapping[str, Mapping[str, Any]],
    unknown: Sequence[str] = (),
) -> ShareRow:
    """Return the state of a share.

    `bricks` and `mounts` hold the results of the two queries, by node and then by share. `unknown` has the nodes
    that could not be asked.
    """
    share = topology.shares[name]
    reports = {node: bricks.get(node, {}).get(name) for node in share.members}
    up = {node: bool(row and row["up"]) for node, row in reports.items()}
    return {
        "path": share.mount.path if share.mount else None,
        "nfs": nfs_address(topology, name, share),
        "arbiter": share.arbiter,
        "majority": not up or sum(up.values()) >= majority(up),  # a share in Ceph has no bricks
        "unhealed": max((row["unhealed"] for row in reports.values() if row), default=0),
        "copies": up,
        "mounts": {node: bool(mounts.get(node, {}).get(name)) for node in share.mounting_nodes},
        "unknown": list(unknown),
    }


def nfs_address(topology: Topology, name: str, share: Share) -> str | None:
    """Return the "ADDRESS:PATH" that NFS clients mount; None if the share has no NFS access."""
    # With Kerberos, clients must use a host name instead of the virtual IP, because tickets are issued for a name.
    host = share.kerberos.host if share.kerberos else nfs_virtual_ip(topology, share)
    return f"{host}:/{name}" if host else None


def nfs_virtual_ip(topology: Topology, share: Share) -> str:
    """Return the virtual IP for the NFS clients of a share; empty if the share has no NFS access."""
    balancer = topology.load_balancers.get(share.nfs.through) if share.nfs else None
    return str(balancer.virtual_ips[0].address) if balancer and balancer.virtual_ips else ""


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield each problem. Unreachable nodes are reported elsewhere."""
    is_reachable = node_reachability(document)
    for name, row in STATUS.of(document).items():
        if not row["majority"]:
            yield majority_problem(name, row)
        for node, up in row["copies"].items():
            if not up and is_reachable.get(node) and node not in row["unknown"]:
                yield StatusProblem(f"{node}: its brick of share {name} is down", "cluster up")
        if row["unhealed"]:
            text = f"share {name}: {row['unhealed']} files are not yet the same on all bricks"
            yield StatusProblem(text, "cluster status --watch")
        for node, mounted in row["mounts"].items():
            if not mounted and is_reachable.get(node) and node not in row["unknown"]:
                text = f"{node}: share {name} is not mounted at {row['path']}"
                yield StatusProblem(text, f"cluster logs -n {node} -s cluster-share-mounts")


def majority_problem(name: str, row: ShareRow) -> StatusProblem:
    """Return the problem of a share of which too few bricks are known to be up."""
    silent = [node for node, up in row["copies"].items() if not up and node in row["unknown"]]
    if sum(row["copies"].values()) + len(silent) >= majority(row["copies"]):
        return unknown_problem(f"share {name}: unknown whether it can be used", silent)
    return StatusProblem(f"share {name}: most of its bricks are down, so it cannot be used", "cluster up")


def table_rows(shares: Mapping[str, ShareRow]) -> Iterator[tuple[str, str]]:
    """Yield the bricks and the mounts of each share for `cluster status`."""
    for name, row in shares.items():
        states = [
            f"{node} {state_text('up' if up else None, node, row['unknown'])}"
            for node, up in row["copies"].items()
        ]
        if row["unhealed"]:
            states.append(f"{row['unhealed']} files to heal")
        yield f"share {name}", ", ".join(states) or "in Ceph"
        mounted = [
            node if is_mounted else f"{node} {UNKNOWN if node in row['unknown'] else 'NOT MOUNTED'}"
            for node, is_mounted in row["mounts"].items()
        ]
        if row["path"]:
            yield f"  at {row['path']}", ", ".join(mounted)
        if row["nfs"]:
            yield "  with NFS", row["nfs"]


STATUS: Status[dict[str, ShareRow]] = Status("shares", queries, describe, problems, table_rows)
