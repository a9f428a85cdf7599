"""Declare the passwords of database accounts as secrets."""

from collections.abc import Iterator

from cluster_cli.base.keys import mysql_password, password
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.contract.secret_names import database_account
from cluster_cli.topology.databases import REPLICATION_ACCOUNT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import pairs


def application_secret_names(topology: Topology) -> Iterator[str]:
    """Yield the name of the password secret for each application account."""
    for name, database in topology.databases.items():
        if not database.second_site:
            yield from (database_account(name, account) for account in database.accounts)


def replication_secret_names(topology: Topology) -> Iterator[str]:
    """Yield the name of the password secret for each replication account."""
    for name, database in topology.databases.items():
        if not database.second_site and (database.mode != "galera" or database.standby or name in pairs(topology)):
            yield database_account(name, REPLICATION_ACCOUNT)


STAGES = ("database", "sites", "standby")
SECRETS = (
    SecretDeclaration(
        database_account("<database>", REPLICATION_ACCOUNT),
        f"the password of account {REPLICATION_ACCOUNT} in database <database>",
        mysql_password,
        replication_secret_names,
        STAGES,
    ),
    SecretDeclaration(
        database_account("<database>", "<account>"),
        "the password of account <account> in database <database>",
        password,
        application_secret_names,
        (*STAGES, "slurm", "zabbix"),
    ),
)
