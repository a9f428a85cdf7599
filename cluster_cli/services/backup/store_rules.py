"""Rules on the storage of backups: one location for each backup node, separate from the data."""

from collections.abc import Iterator
from urllib.parse import urlsplit

from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_cli.topology.walks import stores


def stores_have_one_location(topology: Topology) -> Iterator[Problem]:
    """Report locations with both a directory and a bucket."""
    for path, store in stores(topology):
        if store.s3 and "path" in store.model_fields_set:
            hint = "set either `path` or `s3`; to use both, add a backup node: `stores: {bak2: {s3: ...}}`"
            yield Problem(path, "is a directory and a bucket", hint)


def stores_are_of_backup_nodes(topology: Topology) -> Iterator[Problem]:
    """Report nodes in backup.stores that are not backup nodes."""
    nodes = topology.backup.nodes if topology.backup else ()
    for node in topology.backup.stores if topology.backup else ():
        if node not in nodes:
            hint = did_you_mean(node, nodes) or "add it to `nodes`, or remove it here"
            yield Problem(("backup", "stores", node), f"{node} makes no backups", hint)


def stores_are_not_on_database_nodes(topology: Topology) -> Iterator[Problem]:
    """Report S3 stores on a node of a database."""
    address_of = cluster_addresses(topology)
    for path, store in stores(topology):
        host = urlsplit(store.s3.endpoint).hostname if store.s3 else None
        for name, database in topology.databases.items():
            for node in database.nodes:
                if host and host in (node, str(address_of.get(node))):
                    what = (
                        f"{node} holds data of {name}, so one failure could destroy both the data and its backups"
                    )
                    yield Problem((*path, "s3", "endpoint"), what, "use another store")


RULES = (stores_have_one_location, stores_are_of_backup_nodes, stores_are_not_on_database_nodes)
