"""The databases as targets of `cluster drill`."""

import re
from collections.abc import Iterator

from cluster_cli.contract.drills import MAJORITY, DrillTarget, too_few
from cluster_cli.contract.members import by_name
from cluster_cli.services.database.members import members
from cluster_cli.services.database.variables import certificate_name
from cluster_cli.topology.databases import DATABASE_PORT, Database
from cluster_cli.topology.model import Topology

DATA = "/var/lib/mysql"
FILES = {"mariadb": "/etc/mysql/mariadb.cnf", "mysql": "/etc/mysql/my.cnf"}
ELSEWHERE = re.compile(r"innodb[_-][\w-]*(dir|file[_-]path)", re.IGNORECASE)  # settings that move files from DATA
UNNOTICED = "the group does not notice that clients cannot reach its primary, so no other node would take over"


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield each database. Faults hit the node that takes writes."""
    for name, groups in by_name(members(topology)).items():
        database = topology.databases[name]
        yield DrillTarget(
            f"database/{name}",
            groups,
            database.engine,
            DATABASE_PORT,
            needs_force=needs_force(database),
            not_survived={"port-blocked": UNNOTICED} if database.mode == "group_replication" else {},
            data=DATA,
            self_contained=not ELSEWHERE.search(f"{list(database.settings)} {database.my_cnf}"),
            copies_data=database.mode == "galera" and len(groups[0].nodes) >= MAJORITY,
            relays_messages=database.mode == "galera" and len(database.voters) >= MAJORITY,
            waits_for_replica=database.mode == "replication",
            configuration=FILES[database.engine],
            certificate=certificate_name(name),
        )


def needs_force(database: Database) -> str:
    """Return why nobody could write after a failure; empty if another node takes over by itself."""
    if database.mode == "replication":
        return "mode replication needs an operator for the failover: `cluster failover`"
    return too_few(database.voters, "nodes")
