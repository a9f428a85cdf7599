"""The accounts on MariaDB for replication, and for the health check of role doorbell."""

import hashlib
import re
from collections.abc import Collection, Iterator

from cluster_node.base.mysql import Server
from cluster_node.replication.engine import Statement
from cluster_node.replication.settings import Settings

DOORBELL = "cluster-doorbell"


def replication_statements(server: Server, settings: Settings) -> Iterator[Statement]:
    """Yield statements that give the replication account its passwords and its only privilege."""
    account, hashes = f"`{settings.user}`@`%`", [password_hash(each) for each in settings.passwords]
    clause = " OR ".join(f"mysql_native_password USING '{each}'" for each in hashes)
    exists = server.rows("SELECT 1 FROM mysql.global_priv WHERE user = %s AND host = '%%'", settings.user)
    if not exists:
        yield (f"CREATE USER {account} IDENTIFIED VIA {clause} REQUIRE SSL",)
    elif not accepts_only(server.value(f"SHOW CREATE USER {account}"), hashes):
        yield (f"ALTER USER {account} IDENTIFIED VIA {clause} REQUIRE SSL ACCOUNT UNLOCK",)
    grants = [next(iter(row.values())) for row in server.rows(f"SHOW GRANTS FOR {account}")] if exists else []
    if len(grants) != 1 or not grants[0].startswith("GRANT REPLICATION SLAVE ON *.*"):
        yield (f"REVOKE ALL PRIVILEGES, GRANT OPTION FROM {account}",)
        yield (f"GRANT REPLICATION SLAVE ON *.* TO {account}",)


def doorbell_statements(server: Server) -> Iterator[Statement]:
    """Yield statements for the account of role doorbell, which sees the state of replication but no data."""
    exists = server.rows("SELECT 1 FROM mysql.global_priv WHERE user = %s", DOORBELL)
    if not exists:
        yield (f"CREATE USER `{DOORBELL}`@localhost IDENTIFIED VIA unix_socket",)
    if not exists or "SLAVE MONITOR" not in server.value(f"SHOW GRANTS FOR `{DOORBELL}`@localhost"):
        yield (f"GRANT SLAVE MONITOR ON *.* TO `{DOORBELL}`@localhost",)


def accepts_only(definition: str, hashes: Collection[str]) -> bool:
    """Return whether an account requires TLS and has exactly these passwords, given its SHOW CREATE USER."""
    return set(re.findall(r"\*[0-9A-F]{40}", definition)) == set(hashes) and "REQUIRE SSL" in definition


def password_hash(password: str) -> str:
    """Return the hash that mysql_native_password stores (MariaDB's documentation of this plugin)."""
    return "*" + hashlib.sha1(hashlib.sha1(password.encode()).digest()).hexdigest().upper()
