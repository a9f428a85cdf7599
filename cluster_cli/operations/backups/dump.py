"""`cluster backup dump`: write a database as SQL to a file on this machine."""

import json
import shlex
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from pathlib import Path
from time import monotonic
from typing import Any

from cluster_cli.base.counts import format_size
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.control.database import balancers
from cluster_cli.control.database.live import LiveDatabase, databases
from cluster_cli.control.database.restore import dump_stream
from cluster_cli.control.live import collect_outcomes
from cluster_cli.control.plan import refusal_error, refuse_unknown_nodes
from cluster_cli.control.selection import select_instance
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.run import Run, record_run
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.status import describe_database, state_command
from cluster_cli.topology.problems import did_you_mean

STAGE = "dump"
SUFFIX = ".sql.gz"
MEGA = 1_000_000
IGNORED_LAG_SECONDS = 10  # a replica that lags by at most this many seconds counts as up to date
UNKNOWN_CLIENTS = 1_000_000  # used if a node's clients cannot be counted, so that this node is chosen last
COUNT_CLIENTS = """
SELECT COUNT(*) FROM information_schema.processlist
WHERE user NOT IN ('', 'system user', 'event_scheduler', 'root', 'mysql') AND user NOT LIKE 'cluster%'
"""
# These commands dump a consistent snapshot of all InnoDB rows, together with the snapshot's GTID position. MySQL
# briefly blocks writes while it reads that position.
DUMP_COMMANDS = {
    "mariadb": (
        "mariadb-dump",
        "--no-defaults",
        "--skip-ssl",
        "--single-transaction",
        "--master-data=2",
        "--gtid",
    ),
    "mysql": (
        "mysqldump",
        "--no-defaults",
        "--single-transaction",
        "--source-data=2",
        "--set-gtid-purged=COMMENTED",
    ),
}
SCHEMA_OPTIONS = ("--routines", "--events", "--triggers", "--databases")
TABLE_OPTIONS = ("--triggers",)  # the dump has no USE statement, so it can be loaded into any schema
LIST_TABLES = """
SELECT schema_name, '' FROM information_schema.schemata
WHERE schema_name NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')
UNION ALL SELECT table_schema, table_name FROM information_schema.tables
WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')
"""
Tables = Mapping[str, Sequence[str]]  # table names by schema


@dataclass(frozen=True)
class DumpRequest:
    """The parameters of a dump. If it names no schema and no table, all non-system schemas are dumped.

    Attributes:
        into: The file to write, or the directory in which to create it.
        rate: The speed limit, in megabytes of SQL per second.
    """

    database: str | None
    into: Path
    schemas: tuple[str, ...] = ()
    tables: tuple[str, ...] = ()
    node: str | None = None
    rate: float | None = None


@dataclass(frozen=True)
class DumpResult:
    """The description of a finished dump.

    Attributes:
        bytes: The size of the compressed file.
        sql_bytes: The size of the uncompressed SQL.
        load: The shell command that loads the dump into the database.
    """

    database: str
    node: str
    position: str
    schemas: tuple[str, ...]
    tables: tuple[str, ...]
    file: str
    bytes: int
    sql_bytes: int
    seconds: float
    load: str

    def as_json(self) -> str:
        """Return the JSON document (docs/reference/backups.md)."""
        return json.dumps({"schema_version": 1, "verb": "backup-dump", **asdict(self)}, indent=1)

    def __str__(self) -> str:
        """Return the summary for users."""
        names = ", ".join(self.tables or self.schemas)
        return (
            f"dumped {names} of {self.database} from {self.node} at {self.position or 'an unknown position'}: "
            f"{format_size(self.sql_bytes)} of SQL in {self.seconds:.1f} s, "
            f"compressed to {format_size(self.bytes)} in {self.file}"
        )


def dump(workspace: Workspace, request: DumpRequest) -> DumpResult:
    """Dump a database on a node, and write it to a file.

    A dump changes nothing, so it needs no lock and does not delay a failover.

    Raises ClusterError with exit code 2 for an invalid name or file, 1 if no node is suitable or the dump fails,
    and 4 if the connection is lost.
    """
    name = select_instance(databases(workspace), "database", request.database, request.node).name
    live, target = (
        LiveDatabase(name, workspace.topology.databases[name], workspace),
        new_dump_path(request.into, name),
    )
    node = node_to_dump(live, request.node)
    schemas, tables = selected_tables(list_tables(live, node), request.schemas, request.tables)
    command = dump_command(live.database.engine, schemas, tables)
    arguments = {"database": name, "node": node, "schemas": schemas, "tables": tables, "into": str(target)}
    start_time = monotonic()
    with (
        record_run(workspace, "backup-dump", [STAGE], arguments=arguments, locked=False) as run,
        run.stage(STAGE, f"Dump {', '.join(tables or schemas)} from {node}"),
        dump_stream.atomic_file(target) as file,
    ):
        script = dump_stream.dump_program(command, request.rate * MEGA if request.rate else None)
        received = dump_stream.receive(
            dump_stream.remote_python(live.host(node)), script, file, progress_reporter(run, node)
        )
    return DumpResult(
        name,
        node,
        received.position,
        schemas,
        tables,
        str(target),
        received.compressed_size,
        received.size,
        round(monotonic() - start_time, 3),
        load_command(target, name, schemas if tables else (), short_path(workspace)),
    )


def new_dump_path(into: Path, name: str) -> Path:
    """Return the path of the dump. Raises ClusterError (exit 2) if the path is invalid or already exists."""
    target = into / f"{name}-{datetime.now(UTC):%Y%m%dT%H%M%SZ}{SUFFIX}" if into.is_dir() else into
    if not target.name.endswith(".gz"):
        hint = f"name an existing directory, or a file that ends in {SUFFIX}"
        raise ClusterError(f"{into} is not a directory, and does not end in .gz", hint=hint, code=Exit.USAGE)
    if not target.parent.is_dir():
        raise ClusterError(
            f"there is no directory {target.parent}", hint=f"create it: mkdir -p {target.parent}", code=Exit.USAGE
        )
    dump_stream.refuse_existing(target)
    return target.absolute()


def node_to_dump(live: LiveDatabase, requested: str | None) -> str:
    """Return the node to dump. Raises ClusterError if `requested` is unsuitable, or if no node is suitable."""
    if requested:
        refuse_unknown_nodes(live, requested)
    replies = collect_outcomes(live, live.nodes, state_command(live.database))
    status = describe_database(live.workspace.topology, live.name, replies, balancers.current_writer(live))
    if status["restore"] and status["restore"]["phase"] not in notes.FINISHED_PHASES:
        raise refusal_error(
            "the database is being restored", status["restore"]["told"], "finish the restore first"
        )
    suitable = suitable_nodes(status, requested)
    if not suitable:
        states = (
            f"{name}: {state['state'] or 'the server does not answer'}" for name, state in status["nodes"].items()
        )
        raise refusal_error(
            f"{requested} cannot be dumped" if requested else "no node can be dumped",
            "; ".join(states),
            "see: cluster status",
        )
    connections = live.on_all(suitable, lambda node: client_count(live, node)) if len(suitable) > 1 else {}
    return min(suitable, key=lambda node: connections.get(node, 0))


def suitable_nodes(status: Mapping[str, Any], requested: str | None = None) -> list[str]:
    """Return the nodes that can be dumped, sorted by increasing lag.

    Only running replicas without a configured delay are considered at first. The result is all of them that are up
    to date. If all of them lag, the result is the replica with the least lag. If there is no such replica at all,
    the result is the primary.

    Args:
        status: The database's entry in the document of `cluster status`.
        requested: The node that the user selected. This node is suitable if its database server is running.
    """
    if requested:
        return [requested] if status["nodes"][requested]["state"] else []
    lag = {
        name: replica.get("lag_seconds") or 0
        for name, replica in status["replicas"].items()
        if replica["running"] and not replica.get("delay_seconds")
    }
    up_to_date = [name for name in sorted(lag, key=lambda name: lag[name]) if lag[name] <= IGNORED_LAG_SECONDS]
    return (
        up_to_date or sorted(lag, key=lambda name: lag[name])[:1] or [status["primary"]] * bool(status["primary"])
    )


def client_count(live: LiveDatabase, node: str) -> int:
    """Return the number of application connections on a node."""
    try:
        return int(live.query(node, COUNT_CLIENTS)[0][0])
    except ClusterError:
        return UNKNOWN_CLIENTS


def list_tables(live: LiveDatabase, node: str) -> Tables:
    """Return the schemas on a node, except system schemas, with their tables."""
    tables: dict[str, list[str]] = {}
    for schema, table in live.query(node, LIST_TABLES, seconds=60):
        tables.setdefault(schema, []).extend([table] if table else [])
    return tables


def selected_tables(
    existing: Tables, schemas: Sequence[str], tables: Sequence[str]
) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the schemas and the tables to dump.

    By default, all schemas are dumped. Tables are given as "SCHEMA.TABLE". If tables are given, only the schema
    that contains them is returned. Raises ClusterError (exit 2) if a name does not exist, or if the tables are in
    several schemas.
    """
    if schemas and tables:
        hint = "make separate dumps for the schemas and for the tables"
        raise ClusterError("--schema and --table cannot be combined", hint=hint, code=Exit.USAGE)
    all_tables = {f"{schema}.{table}" for schema, names in existing.items() for table in names}
    for kind, requested, names in (("schema", schemas, set(existing)), ("table", tables, all_tables)):
        for name in requested:
            if name not in names:
                similar = did_you_mean(name, sorted(names))
                raise ClusterError(f'there is no {kind} "{name}"', hint=similar, code=Exit.USAGE)
    if tables:
        table_schemas = {
            schema
            for schema in existing
            for table in tables
            if table.removeprefix(f"{schema}.") in existing[schema]
        }
        if len(table_schemas) != 1:
            hint = f"dump whole schemas: {' '.join(f'--schema {name}' for name in sorted(table_schemas))}"
            raise ClusterError("all tables of a dump must be in the same schema", hint=hint, code=Exit.USAGE)
        return tuple(table_schemas), tuple(dict.fromkeys(tables))
    if not existing:
        raise ClusterError("there is nothing to dump", why="the database has only system schemas", code=Exit.USAGE)
    return tuple(dict.fromkeys(schemas)) or tuple(sorted(existing)), ()


def dump_command(engine: str, schemas: Sequence[str], tables: Sequence[str]) -> list[str]:
    """Return the dump command. It runs as root and uses the server's socket, so it needs no password."""
    base = [*DUMP_COMMANDS[engine], "--default-character-set=utf8mb4"]
    if tables:
        return [
            *base,
            *TABLE_OPTIONS,
            "--",
            *schemas,
            *(table.removeprefix(f"{schemas[0]}.") for table in tables),
        ]
    return [*base, *SCHEMA_OPTIONS, "--", *schemas]


def load_command(file: Path, name: str, schemas: Sequence[str], cluster: str) -> str:
    """Return the command that loads the dump.

    Args:
        name: The name of the database.
        schemas: For a dump of tables, the one schema that contains them. For a dump of schemas, it is empty.
        cluster: The value for `-C`, already quoted for the shell.
    """
    shell = f"cluster db shell {shlex.quote(name)} -C {cluster or '.'}"
    decompress = f"zcat {shlex.quote(str(file))}"
    return (
        f"(echo {shlex.quote(f'USE `{schemas[0]}`;')}; {decompress}) | {shell}"
        if schemas
        else f"{decompress} | {shell}"
    )


def progress_reporter(run: Run, node: str, clock: Callable[[], float] = monotonic) -> dump_stream.OnProgress:
    """Return a function that reports progress. It reports every second at first, and less often later."""
    start_time = last = clock()

    def report(sql: int, packed: int) -> None:
        nonlocal last
        now = clock()
        if now - last >= max(1.0, (now - start_time) / 50):
            last, speed = now, sql / (now - start_time)
            run.emit(
                Step(
                    STAGE,
                    f"{format_size(sql)} of SQL, {format_size(packed)} compressed, {format_size(speed)}/s",
                    node,
                )
            )

    return report
