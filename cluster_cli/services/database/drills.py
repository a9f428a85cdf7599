"""Declare the databases as targets of `cluster drill`, which injects faults to test failover."""

import re
from collections.abc import Iterator

from cluster_cli.contract.drills import MIN_VOTERS, DrillClient, DrillTarget, too_few_voters
from cluster_cli.contract.members import groups_by_service
from cluster_cli.services.database.members import members
from cluster_cli.services.database.variables import certificate_name
from cluster_cli.topology.databases import DATABASE_PORT, Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import client_names
from cluster_cli.topology.platforms import names_of
from cluster_cli.topology.site_pairs import first_site

DATA_FOLDER = "/var/lib/mysql"
# Matches the settings that can put a server's files outside DATA_FOLDER.
EXTERNAL_PATH_SETTING = re.compile(r"innodb[_-][\w-]*(dir|file[_-]path)", re.IGNORECASE)
BLOCKED_PORT_REASON = (
    "the group does not notice that clients cannot reach its primary, so no other node would take over"
)


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield a drill target for each database. Faults are injected into the node that accepts writes."""
    for name, groups in groups_by_service(members(topology)).items():
        database = topology.databases[name]
        names = names_of(topology, database.nodes)
        yield DrillTarget(
            f"database/{name}",
            groups,
            database.engine,
            DATABASE_PORT,
            clients=(client(topology, first_site(topology, name)),),
            control="database.drill.faults",
            needs_force=force_reason(database),
            not_survived={"port-blocked": BLOCKED_PORT_REASON} if database.mode == "group_replication" else {},
            data=DATA_FOLDER,
            self_contained=not EXTERNAL_PATH_SETTING.search(f"{list(database.settings)} {database.my_cnf}"),
            copies_data=database.mode == "galera" and len(groups[0].nodes) >= MIN_VOTERS,
            relays_messages=database.mode == "galera" and len(database.voters) >= MIN_VOTERS,
            waits_for_replica=database.mode == "replication",
            configuration=names.mysql_config if database.engine == "mysql" else names.mariadb_config,
            certificate=certificate_name(name),
        )


def client(topology: Topology, name: str) -> DrillClient:
    """Return the test client of a database. Two sites have the same rows, so their clients have the same name."""
    database = topology.databases[name]
    balancer = topology.load_balancers.get(database.through or "")
    addresses = client_names(topology, balancer)[1][: 1 if balancer.virtual_ips else None] if balancer else []
    return DrillClient(
        f"database {first_site(topology, name)}",
        "database.drill",
        {"database": name, "addresses": addresses, "port": database.ports.write if balancer else DATABASE_PORT},
        driver_nodes=tuple(node for other in topology.databases.values() for node in other.nodes),
        writes=True,
        lasting=True,
        control="database.drill.client",
        balancer=database.through or "",
    )


def force_reason(database: Database) -> str:
    """Return why a drill would stop writes and therefore needs `--force`; empty if failover is automatic."""
    if database.mode == "replication":
        return "in mode `replication`, an operator must run `cluster failover`"
    return too_few_voters(database.voters, "nodes")
