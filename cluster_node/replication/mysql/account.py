"""Build the statements that maintain MySQL's replication account. MySQL can store two passwords per account."""

from collections.abc import Iterator

import pymysql

from cluster_node.base.mysql import Server
from cluster_node.mysql.remote import RemoteServer
from cluster_node.replication.engine import Statement
from cluster_node.replication.settings import Settings

ACCESS_DENIED = 1045
NEW_PASSWORD = "%s@'%%' IDENTIFIED WITH caching_sha2_password BY %s"
PRIVILEGES = {"REPLICATION SLAVE", "BACKUP_ADMIN"}  # BACKUP_ADMIN is needed for cloning


def replication_statements(server: Server, settings: Settings) -> Iterator[Statement]:
    """Yield statements that give the account its passwords and privileges."""
    user, passwords = settings.user, settings.passwords
    account = server.rows(
        "SELECT ssl_type <> '' AND account_locked = 'N' AS correct,"
        " User_attributes->>'$.additional_password' AS second FROM mysql.user WHERE user = %s AND host = '%%'",
        user,
    )
    if not account:
        yield "CREATE USER %s@'%%' REQUIRE SSL", user
    elif not account[0]["correct"]:
        yield "ALTER USER %s@'%%' REQUIRE SSL ACCOUNT UNLOCK", user
    has_two_passwords = bool(account and account[0]["second"])
    if (
        not account
        or has_two_passwords != (len(passwords) > 1)
        or not all(accepts_password(settings, password) for password in passwords)
    ):
        yield f"ALTER USER {NEW_PASSWORD}", user, passwords[-1]
        yield "ALTER USER %s@'%%' DISCARD OLD PASSWORD", user
        yield from (
            (f"ALTER USER {NEW_PASSWORD} RETAIN CURRENT PASSWORD", user, password) for password in passwords[:-1]
        )
    if global_privileges(server, user) != PRIVILEGES:
        yield "REVOKE ALL PRIVILEGES, GRANT OPTION FROM %s@'%%'", user
        yield f"GRANT {', '.join(sorted(PRIVILEGES))} ON *.* TO %s@'%%'", user


def global_privileges(server: Server, user: str) -> set[str] | None:
    """Return an account's global privileges, or None if the account is missing or has privileges on schemas."""
    if not server.rows("SELECT 1 FROM mysql.user WHERE user = %s AND host = '%%'", user):
        return None
    lines = [next(iter(row.values())) for row in server.rows(f"SHOW GRANTS FOR `{user}`@`%`")]
    parts = [line.removeprefix("GRANT ").split(" ON ", 1) for line in lines]
    if any(not target.startswith("*.* ") for _, target in parts):
        return None
    return {privilege for granted, _ in parts for privilege in granted.split(", ")}


def accepts_password(settings: Settings, password: str) -> bool:
    """Try to log in to this node's server, and return whether the server accepts the password."""
    try:
        address = settings.address(settings.node)
        RemoteServer(address, settings.port, (settings.user, password), settings.authority).connection.close()
    except pymysql.OperationalError as error:
        if error.args[0] == ACCESS_DENIED:
            return False
        raise
    return True
