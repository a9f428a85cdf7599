"""The section `backup` of the topology: backup nodes, schedule, retention and storage."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.calendar_events import Calendar
from cluster_cli.topology.fields import DAY, MINUTE, DurationRange, Name, NodeKey, TextFormat, duration_text
from cluster_cli.topology.stores import Store

OWN_FILES = "cluster"  # name under which the topology, secrets, CAs and host keys are backed up
SOURCE_PORT = 9201  # backup nodes download backups from this port of the database nodes (mutual TLS)
FILES_PORT = 9202  # backup nodes download files from this port of the nodes that have the files (mutual TLS)

BackupPath = Annotated[
    str,
    TextFormat(
        r"/[^\x00-\x1f\x7f]*[^\x00-\x1f\x7f/]",
        "an absolute path",
        "such as /srv/www, without a trailing slash",
        1000,
    ),
    Field(json_schema_extra={"examples": ["/srv/www"]}),
]
ExcludePattern = Annotated[
    str,
    TextFormat(
        r"[^\x00-\x1f\x7f\\]*[^\x00-\x1f\x7f\\/]",
        "a pattern for file names",
        "such as *.log, */cache or /srv/www/tmp, without a backslash or a trailing slash",
        1000,
    ),
    Field(json_schema_extra={"examples": ["*/cache"]}),
]
BinlogInterval = Annotated[int, DurationRange("10s", "1h"), PlainSerializer(duration_text)]
Jitter = Annotated[int, DurationRange("0s", "6h"), PlainSerializer(duration_text)]
Age = Annotated[int, DurationRange("1m", "90d"), PlainSerializer(duration_text)]
RecoveryPeriod = Annotated[int, DurationRange("1h", "400d"), PlainSerializer(duration_text)]
BackupCount = Annotated[int, Field(ge=0, le=1000, strict=True)]


class Schedule(Model):
    """When backups run, as systemd calendar events in the nodes' time zone. A missed backup runs later."""

    full: Calendar = Field(default="Sun 01:00", description="Schedule of full backups.")
    incremental: Calendar = Field(default="Mon..Sat 01:00", description="Schedule of incremental backups.")
    binlogs: BinlogInterval = Field(
        default=MINUTE,
        description="Interval at which backup nodes download the binary logs of a database. If all nodes of the "
        "database are lost, the writes since the last download are lost.",
    )
    proof: Calendar = Field(
        default="*-*-* 03:30",
        description="Schedule of restore tests. A restore test loads the newest backup into a temporary instance, "
        "and compares every row with the running database. Of files and objects, it compares a sample.",
    )
    files: Calendar = Field(
        default="*-*-* 02:00", description="Schedule of the backups of files, and of all stores but databases."
    )
    jitter: Jitter = Field(default=10 * MINUTE, description="Maximum random delay of backups and restore tests.")


class Keep(Model):
    """Retention of backups. A backup is kept as long as incremental backups depend on it."""

    daily: BackupCount = Field(
        default=7,
        description="Number of daily backups to keep. A daily backup is the last full backup of a day. Days "
        "without a full backup do not count.",
    )
    weekly: BackupCount = Field(
        default=5,
        description="Number of weekly backups to keep. A weekly backup is the last full backup of a week.",
    )
    monthly: BackupCount = Field(
        default=6,
        description="Number of monthly backups to keep. A monthly backup is the last full backup of a month.",
    )
    binlogs: RecoveryPeriod = Field(
        default=14 * DAY, description="How far back a database can be restored to any point in time."
    )


class FileSet(Model):
    """A set of files that are backed up together, such as a web site or configuration files."""

    nodes: NodeList = Field(
        description="Nodes that have the files. Each node is backed up separately, unless the files are in a "
        "share or in the file system of a Pacemaker group: those are backed up from one node."
    )
    paths: Annotated[tuple[BackupPath, ...], Field(min_length=1, max_length=100)] = Field(
        description="Files and directories to back up. A file system that is mounted below them must be excluded, "
        "or be backed up itself. A path can have the wildcards `*`, `?` and `[...]`, which the node "
        "expands at each backup."
    )
    exclude: Annotated[tuple[ExcludePattern, ...], Field(max_length=100)] = Field(
        default=(),
        description="Patterns of files and directories to leave out. A pattern that begins with `/` matches from "
        "the root, and any other pattern matches at any depth. A wildcard does not match `/`.",
    )
    fetched: Calendar | None = Field(
        default=None, description="Backup schedule for these files. Default: `backup.schedule.files`."
    )


class Overdue(Model):
    """Age at which `cluster status` reports a backup as overdue."""

    copies: Age = Field(
        default=2 * DAY,
        description="If the last full or incremental backup is older than this, `cluster status` and an alert "
        "report it as overdue.",
    )
    binlogs: Age = Field(
        default=15 * MINUTE,
        description="If the last download of binary logs is older than this, it is reported as overdue.",
    )
    proof: Age = Field(
        default=2 * DAY,
        description="If the last successful restore test is older than this, it is reported as overdue.",
    )
    files: Age = Field(
        default=2 * DAY,
        description="If the last backup of a node's files is older than this, it is reported as overdue.",
    )


class Backup(Model):
    """Backups of all stores and of files, made by backup nodes."""

    nodes: NodeList = Field(description="Backup nodes. Each has its own repository, so two nodes keep two copies.")
    files: dict[Name, FileSet] = Field(
        default_factory=dict, description="Sets of files to back up. You choose the name of each set."
    )
    store: Store = Field(default_factory=Store, description="Location of the repository.")
    stores: dict[NodeKey, Store] = Field(
        default_factory=dict,
        description="Repository locations for individual backup nodes, by node. They override `store`.",
    )
    schedule: Schedule = Field(
        default_factory=Schedule, description="When backups are made. A database can have its own schedule."
    )
    keep: Keep = Field(default_factory=Keep, description="How long backups are kept.")
    overdue: Overdue = Field(default_factory=Overdue, description="When backups are reported as overdue.")
    compression: Literal["off", "auto", "max"] = Field(
        default="auto", description="Compression level that restic, the backup program, uses."
    )
    megabytes_per_second: Annotated[int, Field(ge=1, le=100_000, strict=True)] | None = Field(
        default=None,
        description="Maximum rate at which a backup reads data on a database node. Default: no limit.",
    )

    def store_of(self, node: str) -> Store:
        """Return the location of a backup node's repository."""
        return self.stores.get(node, self.store)


class DatabaseBackup(Model):
    """Backup settings of one database."""

    enabled: bool = Field(default=True, description="Whether the database is backed up.")
    nodes: NodeList | None = Field(
        default=None,
        description="Backup nodes that back up this database. Default: all backup nodes. Databases that share a "
        "backup node must have the same engine.",
    )
    full: Calendar | None = Field(
        default=None, description="Schedule of full backups. Default: `backup.schedule.full`."
    )
    incremental: Calendar | None = Field(
        default=None, description="Schedule of incremental backups. Default: `backup.schedule.incremental`."
    )
    binlogs: BinlogInterval | None = Field(
        default=None,
        description="Interval at which backup nodes download the binary logs. Default: `backup.schedule.binlogs`.",
    )
    proof: Calendar | None = Field(
        default=None, description="Schedule of restore tests. Default: `backup.schedule.proof`."
    )
