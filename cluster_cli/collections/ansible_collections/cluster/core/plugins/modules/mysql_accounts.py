#!/usr/bin/python
"""Manage the schemas and accounts of a MySQL server, as root over its socket."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask
from ansible_collections.cluster.core.plugins.module_utils.database_accounts import (
    ARGUMENTS,
    DOORBELL,
    OWNER,
    match_schema_case,
)
from ansible_collections.cluster.core.plugins.module_utils.grants import (
    parse_grants,
    privilege_statements,
    wanted_privileges,
)
from ansible_collections.cluster.core.plugins.module_utils.mysql_passwords import password_statements
from ansible_collections.cluster.core.plugins.module_utils.mysql_server import Server, mask_password, quote_string

DOCUMENTATION = r"""
module: mysql_accounts
short_description: Manage schemas and accounts of a MySQL server
description:
  - Creates missing schemas and accounts, and updates existing accounts. Other schemas and accounts are kept.
  - Removes anonymous accounts, and the schema C(test) if it has no tables.
  - Application accounts require TLS. Passwords are passed to the client over standard input.
  - Does nothing on a read-only server (super_read_only), because that server gets the changes by replication.
extends_documentation_fragment: [cluster.core.database_accounts]
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Create the account of the shop
  cluster.core.mysql_accounts:
    schemas: [shop]
    accounts: [{name: shop, passwords: ["{{ lookup('cluster.core.secret', 'database_main.shop') }}"],
                schemas: [shop], rights: write}]
"""

RETURN = r"""
statements: {description: Executed statements without passwords., type: list, elements: str, returned: always}
"""

HEALTH_CHECK_TABLES = (
    "replication_applier_status",
    "replication_applier_status_by_worker",
    "replication_connection_status",
    "replication_group_members",
)
# Monitoring can read the state of the server, but no application data.
MONITORING_PRIVILEGES = [(("PROCESS", "REPLICATION CLIENT"), "*.*"), (("SELECT",), "`performance_schema`.*")]
# The programs for backups and data copies run under the server's system account. Granting the privileges below to
# that account adds no risk, because it can already read all data files.
BACKUP_ACCOUNT = "mysql"
BACKUP_PRIVILEGES = [
    (("SELECT", "RELOAD", "PROCESS", "REPLICATION SLAVE", "REPLICATION CLIENT"), "*.*"),
    (("BACKUP_ADMIN",), "*.*"),
]
TEST_TABLES_QUERY = "SELECT 1 FROM information_schema.tables WHERE table_schema = 'test' LIMIT 1"
Accounts = dict[tuple[str, str], tuple[bool, bool, str]]


def existing_accounts(server: Server) -> Accounts:
    """Return all accounts: (name, host) -> (requires TLS, is locked, authentication plugin)."""
    rows = server.query("SELECT user, host, ssl_type <> '', account_locked = 'Y', plugin FROM mysql.user")
    return {(row[0], row[1]): (row[2] == "1", row[3] == "1", row[4]) for row in rows}


def show_grants(server: Server, account_name: str) -> list[str]:
    """Return the rows of SHOW GRANTS."""
    return [row[0] for row in server.query(f"SHOW GRANTS FOR {account_name}")]


def account_statements(server: Server, accounts: Accounts, account: Mapping[str, Any]) -> Iterator[str]:
    """Yield the statements that bring the account of an application to the wanted state."""
    name, account_name = account["name"], f"`{account['name']}`@`%`"
    tls, locked, plugin = accounts.get((name, "%"), (False, False, ""))
    is_new = plugin != "caching_sha2_password"
    if plugin and is_new:
        yield f"DROP USER {account_name}"
    yield from password_statements(account_name, () if is_new else server.passwords(name), account["passwords"])
    if not is_new and not tls:
        yield f"ALTER USER {account_name} REQUIRE SSL"
    if locked and not is_new:
        yield f"ALTER USER {account_name} ACCOUNT UNLOCK"
    yield from privilege_statements(
        account_name, [] if is_new else show_grants(server, account_name), wanted_privileges(account), OWNER
    )


def system_account_statements(
    server: Server, accounts: Accounts, name: str, wanted: Sequence[tuple[Collection[str], str]]
) -> Iterator[str]:
    """Yield the statements that create a system account and grant these privileges. No privilege is revoked."""
    account_name, is_new = f"`{name}`@`localhost`", (name, "localhost") not in accounts
    if is_new:
        yield f"CREATE USER {account_name} IDENTIFIED WITH auth_socket"
    current = parse_grants([] if is_new else show_grants(server, account_name)) or {}
    if any(not set(privileges) <= current.get(target, set()) for privileges, target in wanted):
        yield from (
            f"GRANT {', '.join(privileges)} ON {target} TO {account_name}" for privileges, target in wanted
        )


def needed_statements(
    server: Server, wanted_schemas: Sequence[str], wanted_accounts: Sequence[Mapping[str, Any]], watcher: str = ""
) -> Iterator[str]:
    """Yield the statements that bring schemas and accounts to the wanted state."""
    schemas, accounts = {row[0] for row in server.query("SHOW DATABASES")}, existing_accounts(server)
    yield from (f"CREATE SCHEMA `{name}` CHARACTER SET utf8mb4" for name in wanted_schemas if name not in schemas)
    if "test" in schemas and "test" not in wanted_schemas and not server.query(TEST_TABLES_QUERY):
        yield "DROP SCHEMA test"
    yield from (f"DROP USER ''@{quote_string(host)}" for user, host in accounts if user == "")
    account_name, is_new = f"`{DOORBELL}`@`localhost`", (DOORBELL, "localhost") not in accounts
    if is_new:
        yield f"CREATE USER {account_name} IDENTIFIED WITH auth_socket"
    health_check = {f"`performance_schema`.`{table}`": {"SELECT"} for table in HEALTH_CHECK_TABLES}
    yield from privilege_statements(
        account_name, [] if is_new else show_grants(server, account_name), health_check, OWNER
    )
    for name in filter(None, watcher.split(",")):
        yield from system_account_statements(server, accounts, name, MONITORING_PRIVILEGES)
    yield from system_account_statements(server, accounts, BACKUP_ACCOUNT, BACKUP_PRIVILEGES)
    for account in wanted_accounts:
        yield from account_statements(server, accounts, account)


def lock_statements(server: Server, names: Collection[str]) -> Iterator[str]:
    """Yield the statements that lock these accounts. Their views and triggers keep working."""
    for (name, host), (_, is_locked, _) in existing_accounts(server).items() if names else ():
        if name in names and host == "%" and not is_locked:
            yield f"ALTER USER `{name}`@`%` ACCOUNT LOCK"


def require_acknowledgement(module: AnsibleModule, server: Server) -> None:
    """Fail if no replica acknowledges writes, because changing an account would then hang and block logins."""
    semi_sync = server.query("SHOW GLOBAL VARIABLES LIKE 'rpl\\_semi\\_sync\\_source\\_enabled'")
    clients = server.query("SHOW GLOBAL STATUS LIKE 'rpl\\_semi\\_sync\\_source\\_clients'")
    if semi_sync[:1] and semi_sync[0][1] == "ON" and clients[:1] and clients[0][1] == "0":
        module.fail_json(
            msg="no replica acknowledges writes, so schemas and accounts were not changed. "
            "Next: repair a replica (cluster status, cluster rejoin NODE), then run this again"
        )


def main() -> None:
    umask.reset()
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    server = Server(module)
    if module.check_mode and server.try_query("SELECT 1") is None:  # `cluster plan` before the first run
        module.exit_json(changed=bool(module.params["schemas"] or module.params["accounts"]), statements=[])
    if server.query("SELECT @@GLOBAL.super_read_only") != [["0"]]:
        module.exit_json(changed=False, statements=[])
    schemas, accounts = match_schema_case(server, module.params)
    needed = list(needed_statements(server, schemas, accounts, module.params["watcher"]))
    needed += lock_statements(server, module.params["former"])
    if needed and not module.check_mode:
        require_acknowledgement(module, server)
        server.query(";\n".join(needed) + ";\n")
    module.exit_json(changed=bool(needed), statements=[mask_password(sql) for sql in needed])


if __name__ == "__main__":
    main()
