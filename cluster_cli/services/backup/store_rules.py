"""Validate the backup stores. A store is the directory or S3 bucket in which one backup node stores its backups.

A store must not be on a database node.
"""

from collections.abc import Iterator
from urllib.parse import urlsplit

from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_cli.topology.walks import stores


def check_store_locations(topology: Topology) -> Iterator[Problem]:
    """Report stores that have both a directory and an S3 bucket."""
    for path, store in stores(topology):
        if store.s3 and "path" in store.model_fields_set:
            hint = "set either `path` or `s3`; to use both, add a backup node: `stores: {bak2: {s3: ...}}`"
            yield Problem(path, "a store cannot be both a directory and a bucket", hint)


def check_store_nodes(topology: Topology) -> Iterator[Problem]:
    """Report nodes in `backup.stores` that are not backup nodes."""
    nodes = topology.backup.nodes if topology.backup else ()
    for node in topology.backup.stores if topology.backup else ():
        if node not in nodes:
            hint = did_you_mean(node, nodes) or "add it to `backup.nodes`, or remove this entry"
            yield Problem(("backup", "stores", node), f"{node} is not a backup node", hint)


def check_stores_not_on_database_nodes(topology: Topology) -> Iterator[Problem]:
    """Report S3 stores whose endpoint is a database node."""
    address_of = cluster_addresses(topology)
    for path, store in stores(topology):
        host = urlsplit(store.s3.endpoint).hostname if store.s3 else None
        for name, database in topology.databases.items():
            for node in database.nodes:
                if host and host in (node, str(address_of.get(node))):
                    message = (
                        f"{node} holds data of {name}, so one failure could destroy both the data and its backups"
                    )
                    yield Problem((*path, "s3", "endpoint"), message, "use another store")


RULES = (check_store_locations, check_store_nodes, check_stores_not_on_database_nodes)
