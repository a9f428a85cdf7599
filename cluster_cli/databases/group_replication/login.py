"""Set the current replication password on a restored node, whose data has an older one."""

from collections.abc import Iterator, Sequence

from cluster_cli.contract.secret_names import database_account
from cluster_cli.databases.live import Live
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.database.sql import quoted, text
from cluster_cli.topology.databases import REPLICATION_ACCOUNT
from cluster_cli.topology.site_pairs import first_site

CHANNEL = "group_replication_recovery"


def set_passwords(live: Live, node: str) -> None:
    """Set the replication passwords on a server outside its group, so that it can join and accept members.

    Role group_replication sets them in the same way. The statements are not written to the binary log, so the node
    gets no transactions of its own. The statements are sent over standard input. Raises ClusterError with the
    server's message.
    """
    paths = live.workspace.paths
    secret = Secrets.open(paths.secrets, paths.name).entry(
        database_account(first_site(live.workspace.topology, live.name), REPLICATION_ACCOUNT)
    )
    live.ask(node, ";\n".join(statements(REPLICATION_ACCOUNT, tuple(secret.valid.values()))))


def statements(account: str, passwords: Sequence[str]) -> Iterator[str]:
    """Yield the SQL statements that set the passwords of the replication user.

    `passwords` has the valid passwords: one, or two during a rotation. The node itself logs in with the first.
    """
    user = f"{quoted(account)}@`%`"
    set_password = f"ALTER USER {user} IDENTIFIED WITH caching_sha2_password BY"
    yield "SET GLOBAL super_read_only = OFF"  # read_only stays ON, so applications cannot write
    yield "SET SESSION sql_log_bin = 0"
    yield f"CREATE USER IF NOT EXISTS {user} REQUIRE SSL"
    yield f"{set_password} {text(passwords[-1])}"
    yield f"ALTER USER {user} DISCARD OLD PASSWORD"
    yield from (f"{set_password} {text(password)} RETAIN CURRENT PASSWORD" for password in passwords[:-1])
    yield "SET GLOBAL super_read_only = ON"
    source = f"SOURCE_USER = {text(account)}, SOURCE_PASSWORD = {text(passwords[0])}"
    yield f"CHANGE REPLICATION SOURCE TO {source} FOR CHANNEL '{CHANNEL}'"
