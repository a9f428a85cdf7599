"""Look up a database engine by the name that the settings use."""

from cluster_node.backup_source.engine import Engine
from cluster_node.backup_source.mariadb import MariaDB
from cluster_node.backup_source.mysql import MySQL

ENGINES: dict[str, Engine] = {"mariadb": MariaDB(), "mysql": MySQL()}
