"""Build the statements that maintain MariaDB's replication account and health check account."""

import hashlib
import re
from collections.abc import Collection, Iterator

from cluster_node.base.mysql import Server
from cluster_node.replication.engine import Statement
from cluster_node.replication.settings import Settings

HEALTH_CHECK_USER = "cluster-doorbell"  # used by the health check that the role `doorbell` installs


def replication_statements(server: Server, settings: Settings) -> Iterator[Statement]:
    """Yield statements that give the replication account its passwords and its only privilege."""
    account, hashes = f"`{settings.user}`@`%`", [password_hash(value) for value in settings.passwords]
    clause = " OR ".join(f"mysql_native_password USING '{value}'" for value in hashes)
    exists = server.rows("SELECT 1 FROM mysql.global_priv WHERE user = %s AND host = '%%'", settings.user)
    if not exists:
        yield (f"CREATE USER {account} IDENTIFIED VIA {clause} REQUIRE SSL",)
    elif not accepts_only(server.value(f"SHOW CREATE USER {account}"), hashes):
        yield (f"ALTER USER {account} IDENTIFIED VIA {clause} REQUIRE SSL ACCOUNT UNLOCK",)
    grants = [next(iter(row.values())) for row in server.rows(f"SHOW GRANTS FOR {account}")] if exists else []
    if len(grants) != 1 or not grants[0].startswith("GRANT REPLICATION SLAVE ON *.*"):
        yield (f"REVOKE ALL PRIVILEGES, GRANT OPTION FROM {account}",)
        yield (f"GRANT REPLICATION SLAVE ON *.* TO {account}",)


def health_check_statements(server: Server) -> Iterator[Statement]:
    """Yield statements that create the health check account. It can read the replication status, but no data."""
    exists = server.rows("SELECT 1 FROM mysql.global_priv WHERE user = %s", HEALTH_CHECK_USER)
    if not exists:
        yield (f"CREATE USER `{HEALTH_CHECK_USER}`@localhost IDENTIFIED VIA unix_socket",)
    if not exists or "SLAVE MONITOR" not in server.value(f"SHOW GRANTS FOR `{HEALTH_CHECK_USER}`@localhost"):
        yield (f"GRANT SLAVE MONITOR ON *.* TO `{HEALTH_CHECK_USER}`@localhost",)


def accepts_only(definition: str, hashes: Collection[str]) -> bool:
    """Return whether the output of SHOW CREATE USER requires TLS and has exactly these password hashes."""
    return set(re.findall(r"\*[0-9A-F]{40}", definition)) == set(hashes) and "REQUIRE SSL" in definition


def password_hash(password: str) -> str:
    """Return the hash that mysql_native_password stores (see MariaDB's documentation of that plugin)."""
    return "*" + hashlib.sha1(hashlib.sha1(password.encode()).digest()).hexdigest().upper()
