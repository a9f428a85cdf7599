"""Find the nodes that receive copies of each database: backup nodes, standbys, and the nodes at its other site.

A standby is a node that is not in the database's `nodes`, but keeps a replica for local use.
"""

from cluster_cli.topology import by_node
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import other_site_nodes, pair_of


@cached_per_topology
def backed_up_databases(topology: Topology) -> dict[str, Database]:
    """Return the databases that are backed up, by name."""
    databases = topology.databases if topology.backup else {}
    return {name: database for name, database in databases.items() if database.backup.enabled}


def backup_nodes_of(topology: Topology, name: str) -> tuple[str, ...]:
    """Return the backup nodes of a database or a file set. The default is all backup nodes."""
    configured = topology.databases[name].backup.nodes if name in topology.databases else None
    return configured or (topology.backup.nodes if topology.backup else ())


def databases_backed_up_by(topology: Topology, node: str) -> dict[str, Database]:
    """Return the databases that a backup node backs up, by name. They all use the same engine."""
    return {
        name: database
        for name, database in backed_up_databases(topology).items()
        if node in backup_nodes_of(topology, name)
    }


def standby_databases(topology: Topology, node: str) -> dict[str, Database]:
    """Return the databases of which a node is a standby, by name."""
    return dict(by_node.standbys(topology).get(node, {}))


@cached_per_topology
def copied_databases(topology: Topology) -> dict[str, Database]:
    """Return the databases whose nodes send copies to backup nodes, standbys or another site, by name."""
    backed_up_names = backed_up_databases(topology)
    return {
        name: database
        for name, database in topology.databases.items()
        if name in backed_up_names or database.standby or pair_of(topology, name)
    }


def copy_receivers(topology: Topology, name: str) -> tuple[str, ...]:
    """Return the nodes that receive copies of a database."""
    backup = backup_nodes_of(topology, name) if name in backed_up_databases(topology) else ()
    return tuple(dict.fromkeys((*backup, *topology.databases[name].standby, *other_site_nodes(topology, name))))
