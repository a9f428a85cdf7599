"""Create Zabbix's tables, and set what must be right before a server or a front end starts."""

import gzip
import hashlib
import re
from collections.abc import Iterator
from pathlib import Path

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.zabbix.api import Row

CLIENT = ("mariadb", "--defaults-file=/etc/cluster/zabbix-database.cnf", "--batch", "--skip-column-names")
SOURCES = Path("/usr/share/zabbix-server-mysql")
UNFINISHED = "cluster_unfinished_import"  # this table exists from the beginning of an import to its end
API_USER = "cluster"  # a Super admin without a password, who has only a token
DEFAULT_PASSWORD = "zabbix"  # noqa: S105 (the makers' well-known one, which is replaced)
HASH = "echo password_hash(stream_get_contents(STDIN), PASSWORD_BCRYPT);"
VERIFY = "echo (int) password_verify($argv[1], stream_get_contents(STDIN));"


def sql(statements: str) -> list[str]:
    """Execute statements, and return the lines of their results."""
    return run(*CLIENT, stdin=statements).splitlines()


def create_tables() -> Iterator[str]:
    """Import the makers' tables and templates unless they are there. An interrupted import begins anew."""
    tables = sql("SHOW TABLES")
    if tables and UNFINISHED not in tables:
        if "dbversion" not in tables:
            raise RefusedError(
                f"the schema has tables that are not Zabbix's, such as {tables[0]}. "
                "Next: give the account of `zabbix.server` a schema of its own"
            )
        return
    schema, *rows = (
        gzip.decompress((SOURCES / f"{name}.sql.gz").read_bytes()).decode()
        for name in ("schema", "images", "data")
    )
    leftovers = [name for name in re.findall(r"(?m)^CREATE TABLE `(\w+)`", schema) if name in tables]
    sql(f"CREATE TABLE IF NOT EXISTS {UNFINISHED} (id INT PRIMARY KEY); ALTER DATABASE COLLATE utf8mb4_bin")
    sql("SET foreign_key_checks = 0;" + "".join(f"DROP TABLE `{name}`;" for name in leftovers))
    for text in (schema, *rows):
        sql(text)
    sql("UPDATE config SET timeout_zabbix_agent = '15s'")  # a busy node needs more than 3 s to list its units
    # The makers' example host expects an agent without TLS on loopback.
    sql(f"UPDATE hosts SET status = 1 WHERE host = 'Zabbix server' AND status = 0; DROP TABLE {UNFINISHED}")
    yield "create the tables"


def has_default_password() -> bool:
    """Return whether the user Admin has the makers' password."""
    hashes = sql("SELECT passwd FROM users WHERE username = 'Admin'")
    return any(run("php", "-r", VERIFY, DEFAULT_PASSWORD, stdin=text) == "1" for text in hashes)


def replace_default_password(password: str) -> Iterator[str]:
    """Give the user Admin a new password, only while it has the makers' one."""
    if has_default_password():
        sql(f"UPDATE users SET passwd = '{run('php', '-r', HASH, stdin=password)}' WHERE username = 'Admin'")
        yield "replace the default password of Admin"


def set_token(token: str) -> Iterator[str]:
    """Give the cluster's user this token. Zabbix computes its next IDs anew if `ids` has no row for a table."""
    digest, user = hashlib.sha512(token.encode()).hexdigest(), f"FROM users WHERE username = '{API_USER}'"
    if sql(f"SELECT 1 FROM token WHERE token = '{digest}'"):
        return
    sql(
        f"""START TRANSACTION;
        SELECT MAX(userid) + 1 INTO @user FROM users;
        SELECT MIN(roleid) INTO @role FROM role WHERE readonly = 1;
        INSERT IGNORE INTO users (userid, username, name, roleid) VALUES (@user, '{API_USER}', 'cluster', @role);
        SELECT userid INTO @user {user};
        DELETE FROM token WHERE userid = @user AND name = '{API_USER}';
        SELECT COALESCE(MAX(tokenid), 0) + 1 INTO @token FROM token;
        INSERT INTO token (tokenid, name, description, userid, token, created_at, creator_userid)
            VALUES (@token, '{API_USER}', '', @user, '{digest}', UNIX_TIMESTAMP(), @user);
        DELETE FROM ids WHERE table_name IN ('users', 'token');
        COMMIT;"""
    )
    yield "set the cluster's API token"


def set_failover(seconds: int, nodes: list[str]) -> Iterator[str]:
    """Set the failover delay, and forget former servers that are stopped or unavailable."""
    if sql("SELECT ha_failover_delay FROM config") != [f"{seconds}s"]:
        sql(f"UPDATE config SET ha_failover_delay = '{seconds}s'")
        yield f"set the failover delay to {seconds} s"
    for key, _, name in (
        row.partition("\t") for row in sql("SELECT ha_nodeid, name FROM ha_node WHERE status IN (1, 2)")
    ):
        if name not in nodes:
            sql(f"DELETE FROM ha_node WHERE ha_nodeid = '{key}' AND status IN (1, 2)")
            yield f"forget the server {name}"


def prepare(settings: Row) -> list[str]:
    """Prepare the database, and return the changes."""
    return [
        *create_tables(),
        *replace_default_password(settings["admin_password"]),
        *set_token(settings["token"]),
        *set_failover(settings["failover_seconds"], settings["nodes"]),
    ]
