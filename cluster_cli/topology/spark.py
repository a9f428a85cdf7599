"""The section `spark` of the topology."""

from typing import Annotated

from pydantic import Field, PlainSerializer, StrictBool, StrictFloat, StrictInt

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    DAY,
    MINUTE,
    DurationRange,
    Name,
    NodeName,
    Size,
    TextFormat,
    duration_text,
)
from cluster_cli.topology.path_types import SoftwareFile

DEFAULT_VERSION = "4.3.0"
ARCHIVE_SUFFIXES = (".tgz", ".tar.gz")
Version = Annotated[
    str,
    TextFormat(r"4\.[0-9]{1,2}\.[0-9]{1,2}", "a version of Spark 4", f"such as {DEFAULT_VERSION}"),
    Field(json_schema_extra={"examples": [DEFAULT_VERSION]}),
]
Checksum = Annotated[
    str,
    TextFormat("([0-9a-fA-F]{64}){1,2}", "a checksum", "the 128 digits of a SHA-512, or the 64 of a SHA-256", 128),
    Field(json_schema_extra={"examples": ["9f86d081" * 8]}),
]
Property = Annotated[
    str,
    TextFormat(r"spark\.[A-Za-z0-9_.-]+", "a property of Spark", "such as spark.executor.memory", 200),
    Field(json_schema_extra={"examples": ["spark.executor.memory"]}),
]
Text = Annotated[str, TextFormat(r"[^\x00-\x1f\x7f]*", "a value", "one line of text", 4000)]
Properties = dict[Property, StrictBool | StrictInt | StrictFloat | Text]
LogFolder = Annotated[
    str,
    TextFormat(r"(/[A-Za-z0-9_][A-Za-z0-9_.-]*){2,}", "a directory", "an absolute path, such as /srv/data/events"),
    Field(json_schema_extra={"examples": ["/srv/data/events"]}),
]


class History(Model):
    """History servers, which show past jobs from their event logs."""

    nodes: tuple[NodeName, ...] = Field(default=(), description="Nodes that run one. Default: the clients.")
    directory: LogFolder | None = Field(
        default=None,
        description="Directory for the event logs, on a file system that all nodes of Spark but the masters "
        "mount, such as a share. Default: each client keeps the logs of its own jobs.",
    )
    keep: Annotated[int, DurationRange("1h", "3650d"), PlainSerializer(duration_text)] = Field(
        default=14 * DAY, description="How long event logs are kept."
    )


class Spark(Model):
    """A standalone cluster of Apache Spark."""

    masters: NodeList = Field(description="Nodes that run a master. One is active, and the others stand by.")
    workers: NodeList = Field(description="Nodes that run the executors of jobs.")
    clients: NodeList = Field(description="Nodes on which root and the members of the group `spark` submit jobs.")
    coordination: Name | None = Field(
        default=None,
        description="The ZooKeeper service in `coordination` that elects the active master, and stores its "
        "state. Required for more than one master.",
    )
    history: History = Field(default_factory=History, description="The history servers.")
    version: Version = Field(default=DEFAULT_VERSION, description="Exact version.")
    source: SoftwareFile | None = Field(
        default=None,
        description="URL or path of Apache's binary archive or of the archive of `pyspark`, or of a directory "
        "with `spark-VERSION-bin-hadoop3.tgz`. Required, except in a lab, which then fetches `pyspark` with pip.",
    )
    checksum: Checksum | None = Field(
        default=None, description="SHA-512 or SHA-256 of that archive. Required with `source`."
    )
    worker_cores: Annotated[int, Field(ge=1, le=4096, strict=True)] | None = Field(
        default=None, description="Cores that each worker offers. Default: all."
    )
    worker_memory: Size | None = Field(
        default=None, description="Memory that each worker offers. Default: all but 1 GiB."
    )
    server_memory: Size = Field(default="1g", description="Java heap of each master, worker and history server.")
    uid: Annotated[int, Field(ge=100, le=60000, strict=True)] = Field(
        default=185, description="ID of the account `spark`, which runs the executors, and of its group."
    )
    drain_timeout: Annotated[int, DurationRange("1s", "1d"), PlainSerializer(duration_text)] = Field(
        default=MINUTE, description="How long a worker that stops waits for its running tasks."
    )
    job_settings: Properties = Field(default={}, description="Your own properties for `spark-defaults.conf`.")
    server_settings: Properties = Field(
        default={}, description="Your own properties for the masters, workers and history servers."
    )
    backup: BackupChoice = None

    @property
    def history_nodes(self) -> tuple[str, ...]:
        """The nodes that run a history server."""
        return self.history.nodes or self.clients

    @property
    def nodes(self) -> tuple[str, ...]:
        """All nodes, the masters first."""
        return tuple(dict.fromkeys((*self.masters, *self.workers, *self.clients, *self.history_nodes)))

    @property
    def archive(self) -> str:
        """The URL or path of the archive; empty without `source`."""
        if not self.source or self.source.endswith(ARCHIVE_SUFFIXES):
            return self.source or ""
        return f"{self.source.rstrip('/')}/spark-{self.version}-bin-hadoop3.tgz"

    @property
    def local_archive(self) -> str:
        """The path of the archive, if it is on the control machine; otherwise empty."""
        return "" if self.archive.startswith(("http://", "https://")) else self.archive
