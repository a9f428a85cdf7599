"""Clients and quoting for SQL statements from the control machine."""

# The client commands for the local socket of a server. MariaDB needs --skip-ssl: from 11.4 on, its client uses TLS
# on the socket too, and refuses the certificates of a private authority.
CLIENT_COMMANDS = {"mariadb": "mariadb --no-defaults --skip-ssl", "mysql": "mysql --no-defaults"}
MARIADB_COMMAND = CLIENT_COMMANDS["mariadb"]
# Prints the transactions that a MySQL server no longer has in its binary logs, as one GTID set.
PURGED_GTIDS_COMMAND = (
    "mysql --no-defaults --connect-timeout=3 -BN --raw -e \"SELECT REPLACE(@@GLOBAL.gtid_purged, '\\n', '')\""
)


def quoted(name: str) -> str:
    """Return a name in quotes for SQL."""
    return "`" + name.replace("`", "``") + "`"


def text(value: str) -> str:
    """Return a string literal for SQL."""
    return "'" + value.replace("\\", "\\\\").replace("'", "''") + "'"
