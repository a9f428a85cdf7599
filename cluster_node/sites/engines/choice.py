"""Choose the Engine class that matches the engine and mode of this node's server."""

from collections.abc import Callable, Mapping

from cluster_node.sites.engines.engine import Engine
from cluster_node.sites.engines.galera import Galera
from cluster_node.sites.engines.group_replication import GroupReplication
from cluster_node.sites.engines.replication import MariaDBReplication, MySQLReplication
from cluster_node.sites.settings import Pair

ENGINES: Mapping[tuple[str, str], Callable[[Pair], Engine]] = {
    ("mariadb", "galera"): Galera,
    ("mariadb", "replication"): MariaDBReplication,
    ("mysql", "group_replication"): GroupReplication,
    ("mysql", "replication"): MySQLReplication,
}


def create_engine(pair: Pair) -> Engine:
    """Return the Engine that inspects and controls this node's server."""
    return ENGINES[pair.engine, pair.mode](pair)
