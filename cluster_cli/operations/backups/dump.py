"""`cluster backup dump`: write a database as SQL to a file on this machine."""

import json
import shlex
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from pathlib import Path
from time import monotonic
from typing import Any

from cluster_cli.base.counts import size
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.databases import balancers
from cluster_cli.databases.live import Live
from cluster_cli.databases.operation import Request, database_name
from cluster_cli.databases.plan import refuse_unknown, refused
from cluster_cli.databases.questions import outcomes
from cluster_cli.operations.backups import dump_stream
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.run import Run, recorded
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.status import described, question
from cluster_cli.topology.problems import did_you_mean

STAGE = "dump"
SUFFIX = ".sql.gz"
MEGA = 1_000_000
IGNORED_LAG = 10  # seconds of lag that are ignored in the choice of a replica
UNKNOWN_CLIENTS = 1_000_000
COUNT_CLIENTS = """
SELECT COUNT(*) FROM information_schema.processlist
WHERE user NOT IN ('', 'system user', 'event_scheduler', 'root', 'mysql') AND user NOT LIKE 'cluster%'
"""
# These options dump a consistent snapshot of all InnoDB rows, and its GTID position. To read the position,
# MySQL blocks writes for a moment.
PROGRAMS = {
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
    plain: bool = False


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
        what = ", ".join(self.tables or self.schemas)
        return (
            f"{what} of {self.database}, from {self.node} at {self.position or 'an unknown position'}: "
            f"{size(self.sql_bytes)} of SQL in {self.seconds:.1f} s, {size(self.bytes)} in {self.file}"
        )


def dump(workspace: Workspace, request: DumpRequest) -> DumpResult:
    """Dump a database on a node, and write it to a file.

    It changes nothing, so it needs no lock and does not delay a failover. Raises ClusterError: exit 2 for invalid
    names or files, 1 if no node is suitable or the dump fails, 4 if the connection is lost.
    """
    name = database_name(
        workspace, Request("dump", request.database, {"node": request.node} if request.node else {})
    )
    live, target = Live(name, workspace.topology.databases[name], workspace), new_file(request.into, name)
    node = node_to_dump(live, request.node)
    schemas, tables = selected_tables(schemas_on(live, node), request.schemas, request.tables)
    words = dump_command(live.database.engine, schemas, tables)
    arguments = {"database": name, "node": node, "schemas": schemas, "tables": tables, "into": str(target)}
    began = monotonic()
    with (
        recorded(workspace, "backup-dump", [STAGE], arguments=arguments, plain=request.plain, locked=False) as run,
        run.stage(STAGE, f"Dump {', '.join(tables or schemas)} from {node}"),
        dump_stream.atomic_file(target) as file,
    ):
        script = dump_stream.dump_program(words, request.rate * MEGA if request.rate else None)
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
        received.packed,
        received.size,
        round(monotonic() - began, 3),
        load_command(target, name, schemas if tables else (), short_path(workspace)),
    )


def new_file(into: Path, name: str) -> Path:
    """Return the path of the dump. Raises ClusterError (exit 2) if it is invalid or exists."""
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


def node_to_dump(live: Live, wanted: str | None) -> str:
    """Return the node to dump. Raises ClusterError if `wanted` is unsuitable, or if no node is suitable."""
    if wanted:
        refuse_unknown(live, wanted)
    answers = outcomes(live, live.nodes, question(live.database))
    row = described(live.workspace.topology, live.name, answers, balancers.writer(live))
    if row["restore"] and row["restore"]["phase"] not in notes.ENDED:
        raise refused("the database is being restored", row["restore"]["told"], "finish the restore first")
    suitable = suitable_nodes(row, wanted)
    if not suitable:
        states = (
            f"{name}: {state['state'] or 'the server does not answer'}" for name, state in row["nodes"].items()
        )
        raise refused(
            f"{wanted} cannot be dumped" if wanted else "no node can be dumped",
            "; ".join(states),
            "see: cluster status",
        )
    connections = live.on_all(suitable, lambda node: client_count(live, node)) if len(suitable) > 1 else {}
    return min(suitable, key=lambda node: connections.get(node, 0))


def suitable_nodes(row: Mapping[str, Any], wanted: str | None = None) -> list[str]:
    """Return the nodes that can be dumped, the one with the least lag first.

    Replicas are preferred. Delayed replicas are skipped, and so are lagging ones if there are others. If no
    replica is left, the primary is used.

    Args:
        row: The database's entry in the document of `cluster status`.
        wanted: The node that the user selected. It only needs a running database server.
    """
    if wanted:
        return [wanted] if row["nodes"][wanted]["state"] else []
    lag = {
        name: replica.get("lag_seconds") or 0
        for name, replica in row["replicas"].items()
        if replica["running"] and not replica.get("delay_seconds")
    }
    current = [name for name in sorted(lag, key=lambda name: lag[name]) if lag[name] <= IGNORED_LAG]
    return current or sorted(lag, key=lambda name: lag[name])[:1] or [row["primary"]] * bool(row["primary"])


def client_count(live: Live, node: str) -> int:
    """Return the number of application connections on a node."""
    try:
        return int(live.ask(node, COUNT_CLIENTS)[0][0])
    except ClusterError:
        return UNKNOWN_CLIENTS


def schemas_on(live: Live, node: str) -> Tables:
    """Return the schemas on a node, except system schemas, with their tables."""
    tables: dict[str, list[str]] = {}
    for schema, table in live.ask(node, LIST_TABLES, seconds=60):
        tables.setdefault(schema, []).extend([table] if table else [])
    return tables


def selected_tables(
    existing: Tables, schemas: Sequence[str], tables: Sequence[str]
) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the schemas and the tables to dump.

    By default, all schemas are dumped. Tables are given as "SCHEMA.TABLE", and are returned with their schema.
    Raises ClusterError (exit 2) for names that do not exist, and for tables of several schemas.
    """
    if schemas and tables:
        hint = "make one dump of the schemas, and another one of the tables"
        raise ClusterError("--schema and --table cannot be combined", hint=hint, code=Exit.USAGE)
    all_tables = {f"{schema}.{table}" for schema, names in existing.items() for table in names}
    for what, wanted, names in (("schema", schemas, set(existing)), ("table", tables, all_tables)):
        for name in wanted:
            if name not in names:
                similar = did_you_mean(name, sorted(names))
                raise ClusterError(f'there is no {what} "{name}"', hint=similar, code=Exit.USAGE)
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
    start = [*PROGRAMS[engine], "--default-character-set=utf8mb4"]
    if tables:
        return [
            *start,
            *TABLE_OPTIONS,
            "--",
            *schemas,
            *(table.removeprefix(f"{schemas[0]}.") for table in tables),
        ]
    return [*start, *SCHEMA_OPTIONS, "--", *schemas]


def load_command(file: Path, name: str, into: Sequence[str], cluster: str) -> str:
    """Return the command that loads the dump.

    Args:
        name: The name of the database.
        into: For a dump of tables, their schema. Otherwise it is empty.
        cluster: The value for `-C`, already quoted for the shell.
    """
    shell = f"cluster db shell {shlex.quote(name)} -C {cluster or '.'}"
    read = f"zcat {shlex.quote(str(file))}"
    return f"(echo {shlex.quote(f'USE `{into[0]}`;')}; {read}) | {shell}" if into else f"{read} | {shell}"


def progress_reporter(run: Run, node: str, clock: Callable[[], float] = monotonic) -> dump_stream.OnProgress:
    """Return a function that reports progress: every second at first, less often later."""
    began = last = clock()

    def report(sql: int, packed: int) -> None:
        nonlocal last
        now = clock()
        if now - last >= max(1.0, (now - began) / 50):
            last, speed = now, sql / (now - began)
            run.emit(Step(STAGE, f"{size(sql)} of SQL, {size(packed)} compressed, {size(speed)}/s", node))

    return report
