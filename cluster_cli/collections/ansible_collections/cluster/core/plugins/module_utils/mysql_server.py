"""A connection to the MySQL server of this node as root."""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils.sql_client import run_client


class Server:
    """The MySQL server of this node. The client reads statements and passwords from standard input."""

    CLIENT = ["mysql", "--no-defaults", "--connect-timeout=3", "--init-command=SET sql_mode=''", "-BN", "--raw"]  # noqa: RUF012

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module

    def try_query(self, sql: str) -> list[list[str]] | None:
        """Run SQL and return the rows as lists of strings.

        Return None if the server is down or returns an error, or if MySQL is not installed.
        """
        try:
            rc, out, err = run_client(self.module, self.CLIENT, sql)
        except FileNotFoundError:
            return None
        return [line.split("\t") for line in out.splitlines()] if rc == 0 else None

    def query(self, sql: str) -> list[list[str]]:
        """Run SQL and return the rows as lists of strings. Fail the task if the server returns an error."""
        rc, out, err = run_client(self.module, self.CLIENT, sql)
        if rc != 0:
            self.module.fail_json(msg=f"MySQL returned an error: {err.strip()}")
        return [line.split("\t") for line in out.splitlines()]

    def passwords(self, name: str) -> tuple[bytes, ...]:
        """Return the current and the additional password hash of `name`@`%`; empty if there is no such account."""
        rows = self.query(
            "SELECT HEX(authentication_string), HEX(COALESCE(User_attributes->>'$.additional_password', '')) "
            f"FROM mysql.user WHERE user = {quote_string(name)} AND host = '%' "
            "AND plugin = 'caching_sha2_password'"
        )
        return tuple(bytes.fromhex(hex_hash) for hex_hash in rows[0]) if rows else ()


def quote_string(value: str) -> str:
    """Return a string as an SQL literal."""
    return "'" + value.replace("\\", "\\\\").replace("'", "''") + "'"


def mask_password(sql: str) -> str:
    """Return a statement with the password masked."""
    start, mark, rest = sql.partition(" BY '")
    return f"{start}{mark}...'{rest[rest.rindex(chr(39)) + 1 :]}" if mark else sql
