"""The statements that change the accounts of a MariaDB server."""

from typing import Any

from ansible_collections.cluster.core.plugins.module_utils.grants import grant_statements

from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import mariadb_accounts as module

SHOP = {"name": "shop", "passwords": ["one"], "schemas": ["shop"], "rights": "write"}


class Server:
    """A server with these schemas and accounts. `used` is whether its schema `test` has tables."""

    used = False

    def __init__(self, schemas: set[str], accounts: dict[tuple[str, str], tuple[str, list[str]]]) -> None:
        self._schemas, self._accounts = schemas, accounts

    def schemas(self) -> set[str]:
        return self._schemas

    def accounts(self) -> set[tuple[str, str]]:
        return set(self._accounts)

    def query(self, _sql: str) -> list[list[str]]:
        return [["1"]] * self.used

    def describe(self, name: str) -> tuple[str, list[str]]:
        return self._accounts[name, "%"]


def statements_for(server: Server, *accounts: dict[str, Any], schemas: tuple[str, ...] = ("shop",)) -> list[str]:
    return list(module.needed_statements(server, schemas, accounts))


def description_of(account: dict[str, Any]) -> tuple[str, list[str]]:
    clause = module.authentication_clause([module.native_hash(password) for password in account["passwords"]])
    account_name = f"`{account['name']}`@`%`"
    return f"CREATE USER `shop`@`%` IDENTIFIED VIA {clause} REQUIRE SSL", list(
        grant_statements(account_name, module.privileges_of(account))
    )


DOORBELL = {(module.DOORBELL, "localhost"): ("", list[str]())}


def test_a_correct_server_is_not_changed() -> None:
    assert statements_for(Server({"shop"}, DOORBELL | {("shop", "%"): description_of(SHOP)}), SHOP) == []


def test_the_password_hash_matches_mariadb() -> None:
    assert module.native_hash("password") == "*2470C0C06DEE42FD1618BB99005ADCA2EC9D1E19"


def test_a_new_server_gets_accounts_and_loses_insecure_defaults() -> None:
    statements = statements_for(Server({"test"}, {("", "localhost"): ("", [])}), SHOP)
    assert statements[0] == "CREATE SCHEMA `shop` CHARACTER SET utf8mb4"
    assert "DROP SCHEMA test" in statements
    assert "DROP USER ''@'localhost'" in statements
    assert any(sql.startswith("CREATE USER `shop`@`%`") and sql.endswith("REQUIRE SSL") for sql in statements)
    assert any(sql.endswith("ON `shop`.* TO `shop`@`%`") for sql in statements)


def test_a_schema_named_test_with_tables_is_kept() -> None:
    server = Server({"test"}, {})
    server.used = True
    assert "DROP SCHEMA test" not in statements_for(server, SHOP)


def test_two_passwords_are_valid_during_a_rotation() -> None:
    rotating = SHOP | {"passwords": ["one", "two"]}
    statements = statements_for(Server({"shop"}, DOORBELL | {("shop", "%"): description_of(SHOP)}), rotating)
    assert len(statements) == 1
    assert statements[0].count("mysql_native_password") == 2


def test_the_replication_account_has_only_the_replication_privilege() -> None:
    follower = {**module.REPLICATION_ACCOUNT, "passwords": ["one"]}
    account, key = "`cluster_replication`@`%`", ("cluster_replication", "%")
    new = statements_for(Server({"shop"}, DOORBELL), follower)
    assert [sql.split(" IDENTIFIED")[0] for sql in new] == [
        f"CREATE USER {account}",
        f"GRANT REPLICATION SLAVE ON *.* TO {account}",
    ]
    created, grants = description_of(follower)
    assert statements_for(Server({"shop"}, DOORBELL | {key: (created, grants)}), follower) == []
    with_extras = [f"GRANT REPLICATION SLAVE, SUPER ON *.* TO {account}"]
    statements = statements_for(Server({"shop"}, DOORBELL | {key: (created, with_extras)}), follower)
    assert statements == [f"REVOKE SUPER ON *.* FROM {account}"]


def test_tls_is_required_and_locked_accounts_are_unlocked() -> None:
    created, grants = description_of(SHOP)
    for other in (created.removesuffix(" REQUIRE SSL"), created + " ACCOUNT LOCK"):
        statements = statements_for(Server({"shop"}, DOORBELL | {("shop", "%"): (other, grants)}), SHOP)
        assert [sql.startswith("ALTER USER") and "REQUIRE SSL ACCOUNT UNLOCK" in sql for sql in statements] == [
            True
        ]


class ServerWithMonitoring(Server):
    """A server on which the monitoring account has these grants."""

    def __init__(self, grants: str) -> None:
        super().__init__({"shop"}, DOORBELL | {("prometheus", "localhost"): ("", [])})
        self.grants = grants

    def query(self, _: str) -> list[list[str]]:
        return [[self.grants]]


def test_the_monitoring_account_uses_the_socket_and_reads_no_data() -> None:
    statements = list(module.needed_statements(Server({"shop"}, DOORBELL), (), (), "prometheus"))
    assert statements == [
        "CREATE USER `prometheus`@localhost IDENTIFIED VIA unix_socket",
        "GRANT BINLOG MONITOR, PROCESS, SLAVE MONITOR ON *.* TO `prometheus`@localhost",
    ]


def test_a_correct_monitoring_account_is_not_changed() -> None:
    grants = "GRANT PROCESS, BINLOG MONITOR, SLAVE MONITOR ON *.* TO `prometheus`@`localhost`"
    assert list(module.needed_statements(ServerWithMonitoring(grants), (), (), "prometheus")) == []
    assert (
        len(list(module.needed_statements(ServerWithMonitoring("GRANT USAGE ON *.* TO x"), (), (), "prometheus")))
        == 1
    )


def test_no_monitoring_account_is_created_if_monitoring_is_off() -> None:
    assert list(module.needed_statements(Server({"shop"}, DOORBELL), (), ())) == []
