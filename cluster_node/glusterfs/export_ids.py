"""Choose the NFS export ID of each share, once for the share's life. See exports.py for the reason.

A new share gets an unused ID. The volume of a removed share is only stopped, so its ID stays in use.

A share that runs without a stored ID may already have clients. Each of its data nodes therefore first reports, in
an option of the volume, the ID with which it exports the share. The share then keeps that ID.
"""

import time
from collections.abc import Iterator, Mapping

from cluster_node.base.commands import command_output
from cluster_node.glusterfs.command import gluster
from cluster_node.glusterfs.exports import ID_OPTION, REPORT_PREFIX, configured_ids, new_id
from cluster_node.glusterfs.settings import Settings
from cluster_node.glusterfs.volumes import Volume, list_volumes

IN_USE = ",in-use"  # follows the ID in a report, if clients were connected to the node
NOT_EXPORTED = 0
SAMPLE_SECONDS = 0.3


def report_former_ids(settings: Settings) -> None:
    """Report this node's export IDs for the volumes that have no ID yet. This includes removed shares."""
    exported, option = configured_ids(), REPORT_PREFIX + settings.address
    shares = {*exported, *(share.name for share in settings.shares)}
    for name, volume in list_volumes().items():
        is_due = not (volume.is_new or ID_OPTION in volume.options or option in volume.options)
        if is_due and name in shares and settings.address in volume.data_nodes:
            suffix = IN_USE if name in exported and has_clients() else ""
            gluster("volume", "set", name, option, f"{exported.get(name, NOT_EXPORTED)}{suffix}")


def has_clients() -> bool:
    """Return whether this node's NFS server has a connection that lasts longer than a health check."""
    before = client_addresses()
    time.sleep(SAMPLE_SECONDS)
    return bool(before & client_addresses())


def client_addresses() -> set[str]:
    """Return the remote address and port of each connection to this node's NFS server."""
    rows = command_output("ss", "-Hnt", "state", "established", "sport = :2049").splitlines()
    return {row.split()[-1] for row in rows}


def export_ids(settings: Settings, volumes: Mapping[str, Volume]) -> dict[str, int]:
    """Return the ID of each volume that has one, or that can get one now."""
    ids = {name: int(volume.options[ID_OPTION]) for name, volume in volumes.items() if ID_OPTION in volume.options}
    ranked = sorted(claim for name, volume in volumes.items() for claim in claims(name, volume))
    for _, name, number in ranked:
        if name not in ids and not rival(number, set(volumes[name].data_nodes), ids, volumes):
            ids[name] = number
    for share in settings.shares:
        if share.name not in ids and (volume := volumes.get(share.name)):
            reported = reports(volume)
            silent = set(volume.data_nodes) & set(share.nodes) - reported.keys()
            if volume.is_new or not silent:
                ids[share.name] = new_id(share.name, ids.values())
    return ids


def reports(volume: Volume) -> dict[str, tuple[int, bool]]:
    """Return, by node, the reported ID and whether the node had clients."""
    texts = {node: volume.options.get(REPORT_PREFIX + node) for node in volume.data_nodes}
    return {node: (int(text.removesuffix(IN_USE)), text.endswith(IN_USE)) for node, text in texts.items() if text}


def claims(name: str, volume: Volume) -> Iterator[tuple[tuple[bool, int, int], str, int]]:
    """Yield (rank, share, ID) for each reported ID. The best claim has the lowest rank.

    Nodes that export different sets of shares can disagree. Then a node with clients wins, and after that the
    majority. Load balancers prefer the first node, so the order of the nodes breaks a tie.
    """
    reported = list(reports(volume).values())
    for position, (number, in_use) in enumerate(reported):
        if number != NOT_EXPORTED:
            votes = sum(other == number for other, _ in reported)
            yield (not in_use, -votes, position), name, number


def rival(number: int, nodes: set[str], ids: Mapping[str, int], volumes: Mapping[str, Volume]) -> str | None:
    """Return a share that has this ID on one of these nodes. Shares on separate nodes can keep equal IDs."""
    return next((name for name in ids if ids[name] == number and nodes & set(volumes[name].data_nodes)), None)
