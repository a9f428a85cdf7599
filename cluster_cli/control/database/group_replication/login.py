"""Set the current replication password on a restored node, because the restored data has an older password."""

from collections.abc import Iterator, Sequence

from cluster_cli.contract.secret_names import database_account
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.database.sql import quote_identifier, quote_literal
from cluster_cli.topology.databases import REPLICATION_ACCOUNT
from cluster_cli.topology.site_pairs import first_site

CHANNEL = "group_replication_recovery"


def set_passwords(live: LiveDatabase, node: str) -> None:
    """Set the replication passwords on a server that has not yet joined its group.

    This server needs the passwords to join the group, and to accept logins from other nodes that join later. The
    role `group_replication` sets the passwords in the same way.

    The SQL statements are sent on standard input. They bypass the binary log, because they would otherwise become
    transactions that only this node has. If a statement fails, ClusterError is raised with the server's message.
    """
    paths = live.workspace.paths
    secret = Secrets.open(paths.secrets, paths.name).entry(
        database_account(first_site(live.workspace.topology, live.name), REPLICATION_ACCOUNT)
    )
    live.query(node, ";\n".join(password_statements(REPLICATION_ACCOUNT, tuple(secret.accepted_values.values()))))


def password_statements(account: str, passwords: Sequence[str]) -> Iterator[str]:
    """Yield the SQL statements that set the passwords of the replication user.

    `passwords` lists the valid passwords. Normally there is one, but during a password rotation there are two. The
    node uses the first password when it logs in to other nodes.
    """
    user = f"{quote_identifier(account)}@`%`"
    set_password = f"ALTER USER {user} IDENTIFIED WITH caching_sha2_password BY"
    yield "SET GLOBAL super_read_only = OFF"  # read_only stays ON, so applications cannot write
    yield "SET SESSION sql_log_bin = 0"
    yield f"CREATE USER IF NOT EXISTS {user} REQUIRE SSL"
    yield f"{set_password} {quote_literal(passwords[-1])}"
    yield f"ALTER USER {user} DISCARD OLD PASSWORD"
    yield from (f"{set_password} {quote_literal(password)} RETAIN CURRENT PASSWORD" for password in passwords[:-1])
    yield "SET GLOBAL super_read_only = ON"
    source = f"SOURCE_USER = {quote_literal(account)}, SOURCE_PASSWORD = {quote_literal(passwords[0])}"
    yield f"CHANGE REPLICATION SOURCE TO {source} FOR CHANNEL '{CHANNEL}'"
