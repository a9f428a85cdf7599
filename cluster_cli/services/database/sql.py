"""Provide client commands and quoting for the SQL statements that the control machine sends."""

# The client commands for the local socket of a server. MariaDB needs --skip-ssl: from 11.4 on, its client uses TLS
# on the socket too, and rejects certificates from a private CA.
CLIENT_COMMANDS = {"mariadb": "mariadb --no-defaults --skip-ssl", "mysql": "mysql --no-defaults"}
MARIADB_COMMAND = CLIENT_COMMANDS["mariadb"]
# Prints the transactions that a MySQL server no longer has in its binary logs, as one GTID set.
PURGED_GTIDS_COMMAND = (
    "mysql --no-defaults --connect-timeout=3 -BN --raw -e \"SELECT REPLACE(@@GLOBAL.gtid_purged, '\\n', '')\""
)


def quote_identifier(name: str) -> str:
    """Return a name as a quoted SQL identifier."""
    return "`" + name.replace("`", "``") + "`"


def quote_literal(value: str) -> str:
    """Return a value as an SQL string literal."""
    return "'" + value.replace("\\", "\\\\").replace("'", "''") + "'"
