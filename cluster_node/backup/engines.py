"""Look up a database engine by the name that the settings use."""

from cluster_node.backup.engine import Engine
from cluster_node.backup.mariadb import MariaDB
from cluster_node.backup.mysql import MySQL
from cluster_node.backup.settings import Database

ENGINES: dict[str, Engine] = {"mariadb": MariaDB(), "mysql": MySQL()}


def get_engine(database: Database) -> Engine:
    """Return the engine of a database."""
    return ENGINES[database["engine"]]
