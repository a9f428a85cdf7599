"""Declare which fields of the section `backup` name, locate or limit backups."""

from collections.abc import Iterator

from cluster_cli.contract.backed_up import user_file_sets
from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.topology.backup import Keep
from cluster_cli.topology.fields import duration_as_written
from cluster_cli.topology.model import Topology

HIDDEN, PRUNED = "its earlier backups cannot be restored", "the next backup deletes older ones"
NO_NODE = "no backup node has the earlier backups"
OVERLAP = "add the new node beside an old one, and remove that when its backups are no longer needed"


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the section, the repository of each node, and each thing whose backups have a name of the user's."""
    if not (backup := topology.backup):
        return
    nodes = Locator("nodes", backup.nodes, NO_NODE, "overlap", advice=OVERLAP)
    yield Holding("backup", "no backup is made, and none can be restored", (nodes, *limits(backup.keep)))
    yield Holding("backup.store", "", tuple(repository(topology, node) for node in backup.nodes))
    for name, files in user_file_sets(topology).items():
        locators = (
            Locator("nodes", files.nodes, "the backups of the old nodes cannot be restored", "overlap"),
            Locator("paths", files.paths, "later backups can lack files that are backed up now", "superset"),
        )
        yield Holding(f"backup.files.{name}", HIDDEN, locators)
    for name, database in topology.databases.items():
        enabled = database.backup.enabled
        locators = (
            Locator("enabled", int(enabled), HIDDEN, "larger", shown=str(enabled).lower()),
            Locator("nodes", database.backup.nodes or backup.nodes, NO_NODE, "overlap", advice=OVERLAP),
        )
        yield Holding(f"databases.{name}.backup", "", locators)


def limits(keep: Keep) -> Iterator[Locator]:
    """Yield the fields of the retention."""
    for field in ("daily", "weekly", "monthly"):
        yield Locator(f"keep.{field}", getattr(keep, field), PRUNED, "larger")
    yield Locator("keep.binlogs", keep.binlogs, PRUNED, "larger", shown=duration_as_written(keep.binlogs))


def repository(topology: Topology, node: str) -> Locator:
    """Return where a backup node has its repository."""
    assert topology.backup
    store = topology.backup.store_of(node)
    place = store.s3.repository(topology.name, node) if store.s3 else store.path
    return Locator(node, place, HIDDEN, advice="copy the repository to the new place first")
