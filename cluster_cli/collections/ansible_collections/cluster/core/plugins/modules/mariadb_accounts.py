#!/usr/bin/python
"""Manage the schemas and accounts of a MariaDB server, as root over its socket."""

import hashlib
import json
import os
import re
import time
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask
from ansible_collections.cluster.core.plugins.module_utils.database_accounts import (
    ARGUMENTS,
    DOORBELL,
    match_schema_case,
)
from ansible_collections.cluster.core.plugins.module_utils.grants import privilege_statements, wanted_privileges

DOCUMENTATION = r"""
module: mariadb_accounts
short_description: Manage schemas and accounts of a MariaDB server
description:
  - Creates missing schemas and accounts, and updates existing accounts. Other schemas and accounts are kept.
  - Removes anonymous accounts, and the schema C(test) if it has no tables.
  - Application accounts require TLS. Passwords are passed to the client over standard input.
options:
  replication_passwords:
    description:
      - At most two passwords of the account C(cluster_replication). Replicas outside this database, such as
        standby nodes or a second site, log in with this account.
      - Empty if there are no such replicas.
    type: list
    elements: str
    default: []
  site:
    description:
      - Name of this node's site, if the database has two sites. The module changes nothing while the other site is
        active, because this site then receives the active site's changes by replication.
    type: str
    default: ''
extends_documentation_fragment: [cluster.core.database_accounts]
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Create the account of the shop
  cluster.core.mariadb_accounts:
    schemas: [shop]
    accounts: [{name: shop, passwords: ["{{ lookup('cluster.core.secret', 'database_main.shop') }}"],
                schemas: [shop], rights: write}]
"""

RETURN = r"""
statements: {description: Executed statements without passwords., type: list, elements: str, returned: always}
"""


SOCKET = "/run/mysqld/mysqld.sock"
SITE_REPORTS = "/run/cluster-sites"
REPLICA_SECONDS = 60  # how long to wait for an acknowledging replica; enough for a replica to restart
REPLICATION_PRIVILEGE = "REPLICATION SLAVE"
REPLICATION_ACCOUNT = {"name": "cluster_replication", "schemas": [], "rights": REPLICATION_PRIVILEGE}
MONITORING_PRIVILEGES = ("BINLOG MONITOR", "PROCESS", "SLAVE MONITOR")  # server state only, no table data
TEST_TABLES_QUERY = "SELECT 1 FROM information_schema.tables WHERE table_schema = 'test' LIMIT 1"
SEMI_SYNC_QUERY = """SELECT @@rpl_semi_sync_master_enabled, VARIABLE_VALUE FROM information_schema.global_status
  WHERE VARIABLE_NAME = 'RPL_SEMI_SYNC_MASTER_CLIENTS'"""


def native_hash(password: str) -> str:
    """Return the hash that mysql_native_password stores for a password."""
    return "*" + hashlib.sha1(hashlib.sha1(password.encode()).digest()).hexdigest().upper()


class Server:
    """The MariaDB server of this node."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module

    def query(self, sql: str) -> list[list[str]]:
        """Run SQL and return the rows as lists of strings. Fail the task if the server returns an error."""
        client = ["mariadb", "--no-defaults", "--skip-ssl", "--init-command=SET sql_mode=''", "-BN", "--raw"]
        rc, out, err = self.module.run_command(client, data=sql)
        if rc != 0:
            self.module.fail_json(msg=f"MariaDB returned an error: {err.strip()}")
        return [line.split("\t") for line in out.splitlines()]

    def schemas(self) -> set[str]:
        return {row[0] for row in self.query("SHOW DATABASES")}

    def accounts(self) -> set[tuple[str, str]]:
        """Return the name and host of all accounts."""
        return {(row[0], row[1]) for row in self.query("SELECT user, host FROM mysql.global_priv")}

    def describe(self, name: str) -> tuple[str, list[str]]:
        """Return the output of SHOW CREATE USER and the rows of SHOW GRANTS for an account."""
        definition = self.query(f"SHOW CREATE USER `{name}`@`%`")[0][0]
        return definition, [row[0] for row in self.query(f"SHOW GRANTS FOR `{name}`@`%`")]


def authentication_clause(hashes: Iterable[str]) -> str:
    """Return the authentication clause that accepts any of these passwords."""
    return " OR ".join(f"mysql_native_password USING '{digest}'" for digest in hashes)


def has_wanted_authentication(definition: str, passwords: Sequence[str]) -> bool:
    """Return whether an account requires TLS, is not locked, and accepts exactly these passwords.

    `definition` is the output of SHOW CREATE USER.
    """
    hashes = set(re.findall(r"\*[0-9A-F]{40}", definition))
    return (
        hashes == {native_hash(password) for password in passwords}
        and "REQUIRE SSL" in definition
        and "LOCK" not in definition
    )


def privileges_of(account: Mapping[str, Any]) -> dict[str, set[str]]:
    """Return the privileges of an account, by the object they apply to."""
    return (
        {"*.*": {REPLICATION_PRIVILEGE}}
        if account["rights"] == REPLICATION_PRIVILEGE
        else wanted_privileges(account)
    )


def monitoring_statements(server: Server, accounts: Collection[tuple[str, str]], name: str) -> Iterator[str]:
    """Yield the statements that create the monitoring account and grant its privileges."""
    account_name, is_new = f"`{name}`@localhost", (name, "localhost") not in accounts
    if is_new:
        yield f"CREATE USER {account_name} IDENTIFIED VIA unix_socket"
    current = [] if is_new else [row[0] for row in server.query(f"SHOW GRANTS FOR {account_name}")]
    if not any(all(privilege in grant for privilege in MONITORING_PRIVILEGES) for grant in current):
        yield f"GRANT {', '.join(MONITORING_PRIVILEGES)} ON *.* TO {account_name}"


def needed_statements(
    server: Server, wanted_schemas: Sequence[str], wanted_accounts: Sequence[Mapping[str, Any]], watcher: str = ""
) -> Iterator[str]:
    """Yield the statements that bring schemas and accounts to the wanted state."""
    schemas, accounts = server.schemas(), server.accounts()
    yield from (f"CREATE SCHEMA `{name}` CHARACTER SET utf8mb4" for name in wanted_schemas if name not in schemas)
    if "test" in schemas and "test" not in wanted_schemas and not server.query(TEST_TABLES_QUERY):
        yield "DROP SCHEMA test"
    yield from (f"DROP USER ''@'{host}'" for user, host in accounts if user == "")
    if (DOORBELL, "localhost") not in accounts:
        yield f"CREATE USER `{DOORBELL}`@localhost IDENTIFIED VIA unix_socket"
    for name in filter(None, watcher.split(",")):
        yield from monitoring_statements(server, accounts, name)
    for account in wanted_accounts:
        name, clause = (
            account["name"],
            authentication_clause([native_hash(password) for password in account["passwords"]]),
        )
        account_name = f"`{name}`@`%`"
        definition, grants = server.describe(name) if (name, "%") in accounts else ("", [])
        if not definition:
            yield f"CREATE USER {account_name} IDENTIFIED VIA {clause} REQUIRE SSL"
        elif not has_wanted_authentication(definition, account["passwords"]):
            yield f"ALTER USER {account_name} IDENTIFIED VIA {clause} REQUIRE SSL ACCOUNT UNLOCK"
        yield from privilege_statements(account_name, grants, privileges_of(account))


def lock_statements(server: Server, names: Iterable[str]) -> Iterator[str]:
    """Yield the statements that lock these accounts. Their views and triggers keep working."""
    for name in names:
        if (name, "%") in server.accounts() and "ACCOUNT LOCK" not in server.describe(name)[0]:
            yield f"ALTER USER `{name}`@`%` ACCOUNT LOCK"


def require_acknowledgement(module: AnsibleModule, server: Server) -> None:
    """Fail if no replica acknowledges writes, because each statement would then wait forever."""
    deadline = time.monotonic() + REPLICA_SECONDS
    while server.query(SEMI_SYNC_QUERY) == [["1", "0"]]:
        if time.monotonic() > deadline:
            module.fail_json(
                msg=f"no replica acknowledged writes for {REPLICA_SECONDS} s, so schemas and accounts were not "
                "changed. Next: repair a replica (cluster status, cluster rejoin NODE), then run this again"
            )
        time.sleep(1)


def follows_other_site(server: Server, site: str) -> bool:
    """Return whether the other site is the active one, or wrote the data last (see cluster_node/sites)."""
    if not site:
        return False
    reports = [json.loads(path.read_text(encoding="utf-8")) for path in Path(SITE_REPORTS).glob("*.json")]
    if any(
        report["state"] and report["state"]["site"] == site != report["record"]["active"] for report in reports
    ):
        return True
    has_table = server.query("SHOW TABLES IN mysql LIKE 'cluster\\_site'")
    return bool(has_table) and server.query("SELECT site FROM mysql.cluster_site") not in ([], [[site]])


def main() -> None:
    umask.reset()
    passwords = {"type": "list", "elements": "str", "default": [], "no_log": True}
    arguments = {**ARGUMENTS, "replication_passwords": passwords, "site": {"type": "str", "default": ""}}
    module = AnsibleModule(argument_spec=arguments, supports_check_mode=True)
    server, params = Server(module), module.params
    if module.check_mode and not os.path.exists(SOCKET):  # `cluster plan` before the first run
        module.exit_json(changed=True, statements=[])
    if follows_other_site(server, params["site"]):
        module.exit_json(changed=False, statements=[])
    schemas, accounts = match_schema_case(server, params)
    replication = {**REPLICATION_ACCOUNT, "passwords": params["replication_passwords"]}
    wanted = [*accounts, *([replication] if replication["passwords"] else [])]
    needed = list(needed_statements(server, schemas, wanted, params["watcher"]))
    needed += lock_statements(server, params["former"])
    if needed and not module.check_mode:
        require_acknowledgement(module, server)
        server.query(";\n".join(needed) + ";\n")
    module.exit_json(changed=bool(needed), statements=[re.sub(r"'\*[0-9A-F]+'", "'...'", sql) for sql in needed])


if __name__ == "__main__":
    main()
