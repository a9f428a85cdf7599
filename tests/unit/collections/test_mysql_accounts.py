"""Accounts of a MySQL server: their passwords and privileges."""

from types import SimpleNamespace

import pytest
from ansible_collections.cluster.core.plugins.modules import mysql_accounts

from cluster_cli.collections.ansible_collections.cluster.core.plugins.module_utils import (
    mysql_passwords,
    mysql_server,
)

SALT = b"saltsaltsaltsaltsalt"
ACCOUNT = "`shop`@`%`"
ALTER_USER = f"ALTER USER {ACCOUNT} IDENTIFIED WITH caching_sha2_password BY"


def stored_hash(password: str) -> bytes:
    return b"$A$005$" + SALT + mysql_passwords.sha256_crypt(password.encode(), SALT, 5000).encode()


def test_the_digest_matches_the_sha_crypt_specification() -> None:
    """This is the second example in Ulrich Drepper's specification."""
    digest = mysql_passwords.sha256_crypt(b"Hello world!", b"saltstringsaltst", 10000)
    assert digest == "3xv.VbSHBb41AL9AvLeujZkZRBAwqFMz2.opqey6IcA"


def test_a_stored_hash_matches_only_its_password() -> None:
    assert mysql_passwords.hash_matches(stored_hash("one"), "one")
    assert not mysql_passwords.hash_matches(stored_hash("one"), "two")
    assert not mysql_passwords.hash_matches(b"", "")
    assert not mysql_passwords.hash_matches(b"*94BDCEBE19083CE2A1F959FD02F964C7AF4CFC29", "test")


@pytest.mark.parametrize(
    ("kept", "wanted", "expected"),
    [
        ((b"one", b""), ["one"], []),
        ((b"one", b"two"), ["one", "two"], []),
        ((b"one", b"two"), ["two", "one"], []),
        ((b"one", b""), ["one", "two"], [f"{ALTER_USER} 'two' RETAIN CURRENT PASSWORD"]),
        ((b"one", b""), ["two", "one"], [f"{ALTER_USER} 'two' RETAIN CURRENT PASSWORD"]),
        ((b"two", b"one"), ["two"], [f"ALTER USER {ACCOUNT} DISCARD OLD PASSWORD"]),
        ((b"one", b"two"), ["two"], [f"{ALTER_USER} 'two'", f"ALTER USER {ACCOUNT} DISCARD OLD PASSWORD"]),
        ((b"old", b""), ["one"], [f"{ALTER_USER} 'one'"]),
        ((b"old", b""), ["one", "two"], [f"{ALTER_USER} 'one'", f"{ALTER_USER} 'two' RETAIN CURRENT PASSWORD"]),
    ],
)
def test_passwords_are_added_and_removed(
    kept: tuple[bytes, bytes], wanted: list[str], expected: list[str]
) -> None:
    hashes = tuple(stored_hash(password.decode()) if password else b"" for password in kept)
    assert list(mysql_passwords.password_statements(ACCOUNT, hashes, wanted)) == expected


def test_a_new_account_requires_tls() -> None:
    statements = list(mysql_passwords.password_statements(ACCOUNT, (), ["it's", "b\\c"]))
    assert statements[0] == f"CREATE USER {ACCOUNT} IDENTIFIED WITH caching_sha2_password BY 'it''s' REQUIRE SSL"
    assert statements[1] == f"{ALTER_USER} 'b\\\\c' RETAIN CURRENT PASSWORD"


def test_a_query_returns_none_if_the_mysql_client_is_not_installed() -> None:
    """`cluster plan` runs the module before MySQL is installed."""

    def run_command(args: list[str], **_: object) -> None:
        raise FileNotFoundError(args[0])

    assert mysql_server.Server(SimpleNamespace(run_command=run_command)).try_query("SELECT 1") is None


def test_passwords_are_masked_in_reported_statements() -> None:
    masked = mysql_server.mask_password(f"{ALTER_USER} 'it''s' RETAIN CURRENT PASSWORD")
    assert masked == f"{ALTER_USER} '...' RETAIN CURRENT PASSWORD"
    assert mysql_server.mask_password("DROP SCHEMA test") == "DROP SCHEMA test"


class Server:
    """A server with these grants."""

    def __init__(self, *grants: str) -> None:
        self.grants = grants

    def query(self, _sql: str) -> list[list[str]]:
        return [[grant] for grant in self.grants]


def test_the_backup_account_gets_missing_privileges_and_keeps_others() -> None:
    account = "`mysql`@`localhost`"
    new = list(mysql_accounts.system_account_statements(Server(), {}, "mysql", mysql_accounts.BACKUP_PRIVILEGES))
    assert new[0] == f"CREATE USER {account} IDENTIFIED WITH auth_socket"
    assert new[2] == f"GRANT BACKUP_ADMIN ON *.* TO {account}"
    existing = {("mysql", "localhost"): (False, False, "auth_socket")}
    static = f"GRANT SELECT, RELOAD, PROCESS, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO {account}"
    complete = Server(static, f"GRANT BACKUP_ADMIN ON *.* TO {account}", f"GRANT EXECUTE ON `a`.* TO {account}")
    assert (
        list(
            mysql_accounts.system_account_statements(complete, existing, "mysql", mysql_accounts.BACKUP_PRIVILEGES)
        )
        == []
    )
    assert (
        list(
            mysql_accounts.system_account_statements(
                Server(static), existing, "mysql", mysql_accounts.BACKUP_PRIVILEGES
            )
        )
        == new[1:]
    )
