"""Options and privileges of application accounts, shared by the modules for MariaDB and MySQL."""

from collections.abc import Mapping
from typing import Any

READ = ("SELECT", "SHOW VIEW")
WRITE = (*READ, "INSERT", "UPDATE", "DELETE", "EXECUTE", "CREATE TEMPORARY TABLES", "LOCK TABLES")
OWNER = (*WRITE, "CREATE", "ALTER", "DROP", "INDEX", "REFERENCES", "TRIGGER", "CREATE VIEW", "CREATE ROUTINE",
         "ALTER ROUTINE", "EVENT")  # fmt: skip
RIGHTS = {"read": READ, "write": WRITE, "owner": OWNER}
DOORBELL = "cluster-doorbell"  # account of the health check service; it can read the server's state, but no tables
ACCOUNT = {
    "name": {"type": "str", "required": True},
    "secret": {"type": "str", "no_log": False},  # the name of the secret, not its value
    "passwords": {"type": "list", "elements": "str", "required": True, "no_log": True},
    "schemas": {"type": "list", "elements": "str", "required": True},
    "rights": {"type": "str", "choices": list(RIGHTS), "required": True},
}
ARGUMENTS = {
    "schemas": {"type": "list", "elements": "str", "default": []},
    "accounts": {"type": "list", "elements": "dict", "default": [], "options": ACCOUNT},
    "former": {"type": "list", "elements": "str", "default": []},
    "watcher": {"type": "str", "default": ""},  # the name of the account for monitoring
}


def match_schema_case(server: Any, params: Mapping[str, Any]) -> tuple[list[str], list[dict[str, Any]]]:
    """Return schemas and accounts, with schema names in lower case if the server stores them that way.

    The server variable lower_case_table_names decides this.
    """
    schemas, accounts = params["schemas"], params["accounts"]
    if server.query("SELECT @@lower_case_table_names") == [["0"]]:
        return schemas, accounts
    lowercase_accounts = [
        {**account, "schemas": [name.lower() for name in account["schemas"]]} for account in accounts
    ]
    return [name.lower() for name in schemas], lowercase_accounts
