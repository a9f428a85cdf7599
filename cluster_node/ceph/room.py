"""Refuse a change after which a disk would be nearly full. Ceph stops all writes to a pool once one is full."""

from collections.abc import Mapping, Sequence
from functools import partial
from typing import NamedTuple

from cluster_node.base.errors import RefusedError
from cluster_node.ceph import osds
from cluster_node.ceph.layout import is_managed_pool
from cluster_node.ceph.tools import SECONDS, Row, ask

WEIGHT_STEP, MARGIN = 0.0001, 0.01  # Ceph rounds weights, so predicted ratios are not exact either
Listed = Mapping[str, Sequence[Row]]  # by node: each disk of the topology, with `path`, `bytes` and `osd_uuid`


class NoRoomError(RefusedError):
    """The disks of the topology are too small for the data."""


class Disk(NamedTuple):
    """A disk that stores data after the change. `weight` is in TiB, and `used` is in bytes before the change."""

    name: str
    domain: str
    weight: float
    size: int
    used: int = 0


def shares_of_domains(weights: Mapping[str, float], copies: int) -> dict[str, float]:
    """Return which part of one copy of all data each failure domain gets. None gets more than a whole copy."""
    shares, left, rest = {}, float(copies), sum(weights.values())
    for domain, weight in sorted(weights.items(), key=lambda row: -row[1]):
        shares[domain] = min(1.0, left * weight / rest)
        left, rest = left - shares[domain], rest - weight
    return shares


def predicted_use(disks: Sequence[Disk], data: float, copies: int) -> dict[Disk, float]:
    """Return how many bytes each disk gets of data of this size, if Ceph spreads it by weight."""
    weights: dict[str, float] = {}
    for disk in disks:
        weights[disk.domain] = weights.get(disk.domain, 0) + disk.weight
    shares = shares_of_domains(weights, copies)
    return {disk: data * shares[disk.domain] * disk.weight / weights[disk.domain] for disk in disks}


def leaving_osds(cluster: Row, listed: Listed, osd_map: Row, tree: Row) -> list[Row]:
    """Return the OSDs that are on none of the topology's disks. Those of a node that was not asked stay."""
    uuids = {row["osd"]: row["uuid"] for row in osd_map["osds"]}
    kept = {disk["osd_uuid"] for disks in listed.values() for disk in disks}
    asked = (row for row in osds.rows_of(tree) if row["node"] in listed or row["node"] not in cluster["sites"])
    return [row for row in asked if uuids.get(row["id"]) not in kept]


def new_disks(listed: Listed, osd_map: Row) -> list[tuple[str, Row]]:
    """Return the disks that are still to get an OSD, each with its node."""
    known = {row["uuid"] for row in osd_map["osds"]}
    return [(node, disk) for node, disks in listed.items() for disk in disks if disk["osd_uuid"] not in known]


def is_replaced(moving: Sequence[Row], new: Sequence[tuple[str, Row]]) -> bool:
    """Return whether each node gets at least as much room as it loses. That must work however full Ceph is."""
    gain = dict.fromkeys((row["node"] for row in moving), 0.0)
    for row in moving:
        gain[row["node"]] -= row["crush_weight"] - WEIGHT_STEP
    for node, disk in new:
        gain[node] = gain.get(node, 0) + disk["bytes"] / osds.TEBIBYTE
    return all(value >= 0 for value in gain.values())


def remaining_disks(cluster: Row, rows: Sequence[Row], new: Sequence[tuple[str, Row]]) -> list[Disk]:
    """Return the disks of the OSDs in `rows` that take data, and the new disks."""

    def domain(node: str) -> str:
        return str(cluster["sites"][node] if cluster["failure_domain"] == "site" else node)

    found = []
    for row in (row for row in rows if row["reweight"]):
        size = row["kb"] << 10 or int(row["crush_weight"] * osds.TEBIBYTE)  # an OSD that is down reports none
        weight = (row["crush_weight"] or size / osds.TEBIBYTE) * row["reweight"]
        found.append(
            Disk(f"{row['name']} on {row['node']}", domain(row["node"]), weight, size, row["kb_used"] << 10)
        )
    for node, disk in new:
        found.append(Disk(f"{disk['path']} on {node}", domain(node), disk["bytes"] / osds.TEBIBYTE, disk["bytes"]))
    return [disk for disk in found if disk.size]


def shortage(cluster: Row, disks: Sequence[Disk], data: float, limit: float) -> str:
    """Return why these disks have no room for all copies of data of this size; empty if they have."""
    copies, domains = cluster["replicas"], {disk.domain for disk in disks}
    if len(domains) < copies:
        return f"only {len(domains)} {cluster['failure_domain']}s would have a working disk, for {copies} copies"
    ratios = {disk: used / disk.size for disk, used in predicted_use(disks, data, copies).items()}
    fullest, present = max(ratios, key=ratios.__getitem__), max(disk.used / disk.size for disk in disks)
    if ratios[fullest] > max(limit, present + MARGIN):  # a Ceph that is already too full can still be repaired
        return f"{fullest.name} would be {ratios[fullest]:.0%} full, and Ceph's limit is {limit:.0%}"
    return ""


def check(cluster: Row, listed: Listed, seconds: float = SECONDS) -> None:
    """Raise NoRoomError if OSDs leave or copies are added, and the other disks have no room for that.

    Raises RefusedError if Ceph does not answer a question within `seconds`.
    """
    query = partial(ask, seconds=seconds)
    osd_map, tree = query("osd", "dump"), query("osd", "tree")
    leaving = leaving_osds(cluster, listed, osd_map, tree)
    copies = {row["pool"]: row["size"] for row in osd_map["pools"]}
    managed = [row["size"] for row in osd_map["pools"] if is_managed_pool(row["pool_name"])]
    present = min(managed, default=cluster["replicas"])
    moving, new = [row for row in leaving if row["crush_weight"]], new_disks(listed, osd_map)
    if is_replaced(moving, new) and present >= cluster["replicas"]:
        return
    usage, gone = {row["id"]: row for row in query("osd", "df")["nodes"]}, {row["id"] for row in leaving}
    rows = [{"kb": 0, "kb_used": 0, **row, **usage.get(row["id"], {})} for row in osds.rows_of(tree)]
    # The disks know their overhead, and the pools also know the copies that were on a lost disk.
    in_pools = sum(row["stats"]["stored"] * copies.get(row["id"], 0) for row in query("df")["pools"])
    data = max(in_pools, sum(row["kb_used"] << 10 for row in rows)) / present
    disks = remaining_disks(cluster, [row for row in rows if row["id"] not in gone], new)
    if reason := shortage(cluster, disks, data, osd_map["nearfull_ratio"]):
        names = ", ".join(f"{row['name']} on {row['node']}" for row in moving)
        change = f"without {names}" if moving else "for more copies"
        raise NoRoomError(
            f"Ceph has no room {change}: {reason}. No data was moved. "
            "Next: put the topology back, or add room with `cluster disk add`"
        )
