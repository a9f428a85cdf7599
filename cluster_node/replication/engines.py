"""Choose the Engine implementation for this node's database."""

from cluster_node.replication.engine import Engine
from cluster_node.replication.mariadb.engine import MariaDB
from cluster_node.replication.mysql.engine import MySQL
from cluster_node.replication.settings import read_settings

ENGINES: dict[str, Engine] = {"mariadb": MariaDB(), "mysql": MySQL()}


def engine() -> Engine:
    """Return the engine that is configured for this node."""
    return ENGINES[read_settings().engine]
