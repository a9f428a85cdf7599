"""Declare the backup nodes' place in the picture, and the age of the backups on the status page."""

from collections.abc import Iterator

from cluster_cli.contract.backed_up import stores_by_name
from cluster_cli.contract.picture import (
    Group,
    Layer,
    Line,
    Link,
    Reading,
)
from cluster_cli.services.backup.status import kinds_by_backup
from cluster_cli.topology.database_copies import backed_up_databases, backup_nodes_of
from cluster_cli.topology.model import Topology

KIND_NAMES = {"binlogs": "binary logs", "proof": "restore test"}


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the backup nodes, with a link from each service that they back up."""
    if topology.backup is None:
        return
    lines = tuple(
        Line(f"{name} on {node}", tuple(reading for kind in kinds for reading in readings(name, node, kind)))
        for name, kinds in kinds_by_backup(topology).items()
        for node in backup_nodes_of(topology, name)
    )
    yield Group(("backup",), "Backups", Layer.COPIES, topology.backup.nodes, lines=lines)
    yield from (Link(("databases", name), ("backup",)) for name in backed_up_databases(topology))
    yield from (Link(store.place, ("backup",)) for store in stores_by_name(topology).values())


def readings(name: str, node: str, kind: str) -> Iterator[Reading]:
    """Yield the age and the duration of the last good run of one kind, and whether the latest run failed."""
    labels, what = f'{{database="{name}",instance="{node}",kind="{kind}"}}', KIND_NAMES.get(kind, "backup")
    last_success = f"cluster_backup_last_success_timestamp_seconds{labels}"
    yield Reading(f"round(time() - {last_success})", f"{what} <duration> ago", "plain")
    if kind != "binlogs":
        yield Reading(f"cluster_backup_duration_seconds{labels}", "took <duration>", "plain")
    yield Reading(
        f'up{{job="node",instance="{node}"}} == 1 unless on () {last_success}', f"no {what} yet", "plain"
    )
    yield Reading(f"cluster_backup_failed{labels} == 1", f"{what} failed", "bad")
