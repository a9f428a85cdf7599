"""`cluster restore --table`: restore one table under a new name, and keep the existing table."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import UTC, datetime
from subprocess import DEVNULL

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import fetch_binlogs, run_unit, selected_databases, ssh_run
from cluster_cli.control.database.exchange import start_piped
from cluster_cli.control.database.live import CLIENTS, LiveDatabase
from cluster_cli.control.database.restore.scratch import restore_to_scratch
from cluster_cli.control.database.shell import find_writer
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups.restoring import (
    RestoreRequest,
    RestoreResult,
    node_request,
    only_database,
    plan_lines,
    plan_on_node,
    source_node,
)
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_run
from cluster_cli.services.database.sql import quote_identifier, quote_literal

MAX_NAME_LENGTH = 64  # maximum length of a name (MariaDB documentation, "Identifier Names")
QUERY_SECONDS = 24 * 3600.0
DUMP_PROGRAMS = {
    "mariadb": "mariadb-dump --no-defaults --skip-ssl",
    "mysql": "mysqldump --no-defaults --set-gtid-purged=OFF",
}
DUMP_COMMAND = (
    "{program} --socket={socket} --skip-opt --create-options --quick --extended-insert "
    "--single-transaction --skip-triggers --hex-blob --no-tablespaces --max-allowed-packet=1G "
    "--default-character-set=utf8mb4 {schema} {table}"
)
FOREIGN_KEYS_QUERY = """SELECT constraint_name FROM information_schema.referential_constraints
WHERE constraint_schema = {} AND table_name = {}"""
TABLE_TYPE_QUERY = "SELECT table_type FROM information_schema.tables WHERE table_schema = {} AND table_name = {}"
Query = Callable[[str], list[str]]


def restore_table(workspace: Workspace, request: RestoreRequest, name: str) -> RestoreResult:
    """Restore the database on a backup node, and copy one table from there to a new table of the running database.

    `name` has the format "SCHEMA.TABLE". Raises ClusterError with exit code 2 if the name is invalid, and with
    exit code 1 if the table does not exist.
    """
    source, database = (
        source_node(workspace, request),
        only_database(selected_databases(workspace, request.database)),
    )
    schema, table = split_name(name, workspace.topology.databases[database].schemas)
    new_table = new_table_name(table, "restored", datetime.now(UTC))
    restore_point = node_request(request)
    if not (request.at or request.backup or (fetched := fetch_binlogs(source, database))["ok"]):
        tell(f"warning: the latest writes will be missing: {fetched['why']}")
    plan = plan_on_node(source, database, restore_point)
    tell(*plan_lines(plan), f"to: {schema}.{new_table}")
    if request.dry:
        return RestoreResult(database, source.name, True, {**plan, "table": f"{schema}.{new_table}"})
    live = LiveDatabase(database, workspace.topology.databases[database], workspace)
    node = find_writer(live)
    arguments = {"database": database, "table": name, "at": request.at, "backup": request.backup}
    with record_run(workspace, "restore", ["restore", "table"], arguments=arguments) as run:
        with run.stage("restore", f"Restore {database} to {plan['to']} in a separate instance"):
            result = restore_to_scratch(run, source, database, restore_point)
        with run.stage("table", f"Copy {name} to {schema}.{new_table} on {node}"):
            servers = Servers(source, live.host(node), live.database.engine, result["socket"])
            rows = copy_table(servers, (schema, table), new_table)
            ssh_run(source, f"systemctl stop cluster-backup-scratch@{database}")
            run_unit(source, "discard", database, lambda _node, _text: None)
    return RestoreResult(database, source.name, False, {**result, "table": f"{schema}.{new_table}", "rows": rows})


@dataclass(frozen=True)
class Servers:
    """The two database servers between which a table is copied.

    Attributes:
        source: The backup node, on which a temporary server runs with the restored data.
        target: The node of the running database that gets the table.
        socket: The Unix socket of the temporary server.
    """

    source: Host
    target: Host
    engine: str
    socket: str

    @property
    def client(self) -> str:
        """The command line of the engine's SQL client."""
        return f"{CLIENTS[self.engine]} --max-allowed-packet=1G --default-character-set=utf8mb4"


def split_name(name: str, schemas: Iterable[str]) -> tuple[str, str]:
    """Split "SCHEMA.TABLE" into its two parts. Raises ClusterError (exit 2) if a part is missing.

    `schemas` are the known schema names. They are needed because a schema name may contain dots.
    """
    matching = [known_schema for known_schema in schemas if name.startswith(f"{known_schema}.")]
    schema = max(matching, key=len, default=name.partition(".")[0])
    table = name[len(schema) + 1 :]
    if not schema or not table:
        raise ClusterError(f'"{name}" is not a table name', hint="use SCHEMA.TABLE", code=Exit.USAGE)
    return schema, table


def new_table_name(table: str, purpose: str, now: datetime) -> str:
    """Return the name of the new table. The original name is shortened if the result would be too long."""
    suffix = f"_{purpose}_{now:%Y%m%d%H%M%S}"
    return table[: MAX_NAME_LENGTH - len(suffix)] + suffix


def copy_table(servers: Servers, name: tuple[str, str], new_table: str) -> int:
    """Copy the table under a temporary name, compare the checksums, and rename the copy. Return the row count.

    The copy gets no foreign keys and no triggers, because their names would conflict with those of the existing
    table.
    """
    (schema, table), source, target = name, servers.source, servers.target
    on_source, on_target = (
        sql_client(source, f"{servers.client} --socket={servers.socket}"),
        sql_client(target, servers.client),
    )
    if on_source(TABLE_TYPE_QUERY.format(quote_literal(schema), quote_literal(table))) != ["BASE TABLE"]:
        raise ClusterError(
            f"there was no table {schema}.{table} at that time",
            where=source.name,
            hint=f"choose another time with --at; for a dropped table, add --before-query 'drop table.*{table}'",
        )
    if not on_target(f"SELECT 1 FROM information_schema.schemata WHERE schema_name = {quote_literal(schema)}"):
        raise ClusterError(
            f"schema {schema} no longer exists",
            where=target.name,
            hint="create the schema, or restore the whole database",
        )
    temporary = "_restoring_".join(new_table.rsplit("_restored_", 1))[-MAX_NAME_LENGTH:]
    quoted_table = f"{quote_identifier(schema)}.{quote_identifier(table)}"
    quoted_temporary = f"{quote_identifier(schema)}.{quote_identifier(temporary)}"
    quoted_new_table = f"{quote_identifier(schema)}.{quote_identifier(new_table)}"
    for key in on_source(FOREIGN_KEYS_QUERY.format(quote_literal(schema), quote_literal(table))):
        on_source(f"ALTER TABLE {quoted_table} DROP FOREIGN KEY {quote_identifier(key)}")
    on_source(f"RENAME TABLE {quoted_table} TO {quoted_temporary}")
    stream_table(servers, schema, temporary)
    checksums = [
        query(f"CHECKSUM TABLE {quoted_temporary} EXTENDED")[0].split("\t")[1] for query in (on_source, on_target)
    ]
    if checksums[0] != checksums[1]:
        raise ClusterError(
            f"the copy {schema}.{temporary} differs from the backup",
            why=f"its checksum is {checksums[1]}, not {checksums[0]}",
            hint=f"drop the table {schema}.{temporary}, then run the same command again",
        )
    on_target(f"RENAME TABLE {quoted_temporary} TO {quoted_new_table}")
    return int(on_target(f"SELECT COUNT(*) FROM {quoted_new_table}")[0])


def stream_table(servers: Servers, schema: str, table: str) -> None:
    """Copy the definition and rows of a table from server to server, through this machine."""
    command = DUMP_COMMAND.format(
        program=DUMP_PROGRAMS[servers.engine],
        socket=servers.socket,
        schema=ssh.shell_quote(schema),
        table=ssh.shell_quote(table),
    )
    sender = start_piped(servers.source, command, stdin=DEVNULL)
    receiver = start_piped(
        servers.target,
        f"{servers.client} --binary-mode {ssh.shell_quote(schema)}",
        sender.stdout,
    )
    assert sender.stdout is not None
    sender.stdout.close()
    _, receiver_error = receiver.communicate()
    assert sender.stderr is not None
    sender_error = sender.stderr.read().decode(errors="replace").strip()
    if sender.wait() != 0 or receiver.returncode != 0:
        reason = (receiver_error.decode(errors="replace").strip() or sender_error).split("\n")[-1]
        hint = f"drop the incomplete table {schema}.{table}, then run the same command again"
        raise ClusterError(
            f"{schema}.{table} was not copied completely", where=servers.target.name, why=reason, hint=hint
        )


def sql_client(host: Host, client: str) -> Query:
    """Return a function that runs SQL on a server and returns the output lines.

    That function raises ClusterError if the statement fails.
    """

    def query(sql: str) -> list[str]:
        reply = ssh.run(host, client, stdin=sql, timeout=QUERY_SECONDS)
        if reply.rc != 0:
            raise ClusterError(
                f"the statement failed on {host.name}", why=reply.err.strip().split("\n")[-1],
                code=reply.exit_code,
            )  # fmt: skip
        return reply.out.splitlines()

    return query
