"""The section `hadoop` of the topology."""

from typing import Annotated

from pydantic import Field, PlainSerializer, StrictBool, StrictFloat, StrictInt

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    MINUTE,
    DurationRange,
    Name,
    NodeName,
    SecretName,
    Size,
    TextFormat,
    UserName,
    duration_text,
)
from cluster_cli.topology.path_types import SoftwareFile

DEFAULT_VERSION = "3.5.0"
DATA = "/var/lib/cluster-hadoop"
Release = Annotated[
    str,
    TextFormat(r"3\.5\.[0-9]{1,2}", "a version of Hadoop 3.5", f"such as {DEFAULT_VERSION}"),
    Field(json_schema_extra={"examples": [DEFAULT_VERSION]}),
]
Sha512 = Annotated[
    str,
    TextFormat("[0-9a-fA-F]{128}", "a SHA-512", "128 hexadecimal digits", 128),
    Field(json_schema_extra={"examples": ["ee26b0dd" * 16]}),
]
BlockFolder = Annotated[
    str,
    TextFormat(r"(/[A-Za-z0-9_][A-Za-z0-9_.-]*){2,}", "a directory", "an absolute path, such as /srv/disk1/hdfs"),
    Field(json_schema_extra={"examples": ["/srv/disk1/hdfs"]}),
]
HdfsPath = Annotated[
    str,
    TextFormat(
        r"/|(/[^/:*?\x00-\x1f\x7f]+)+", "a path in HDFS", "an absolute path without wildcards, such as /tmp"
    ),
    Field(json_schema_extra={"examples": ["/scratch"]}),
]
PropertyName = Annotated[
    str,
    TextFormat(r"[a-z][A-Za-z0-9_-]*(\.[A-Za-z0-9_-]+)+", "a property of Hadoop", "such as dfs.blocksize", 200),
    Field(json_schema_extra={"examples": ["dfs.blocksize"]}),
]
Realm = Annotated[
    str,
    TextFormat(r"[A-Z0-9][A-Z0-9.-]*", "a realm", "in capitals, such as EXAMPLE.COM", 200),
    Field(json_schema_extra={"examples": ["EXAMPLE.COM"]}),
]
PropertyText = Annotated[str, TextFormat(r"[^\x00-\x1f\x7f]+", "a value", "one line of text", 4000)]


class Yarn(Model):
    """YARN, which runs jobs."""

    resourcemanagers: NodeList = Field(description="Nodes that schedule jobs. One is active, and one stands by.")
    nodemanagers: NodeList = Field(description="Nodes that run the containers of jobs.")
    memory: Size | None = Field(default=None, description="Memory that each NodeManager offers. Default: 80 %.")
    cores: Annotated[int, Field(ge=1, le=4096, strict=True)] | None = Field(
        default=None, description="Cores that each NodeManager offers. Default: all."
    )


class HadoopKerberos(Model):
    """Kerberos, with which servers and users prove who they are. With it, all traffic of Hadoop is encrypted."""

    enabled: bool = Field(
        default=True,
        description="Whether Hadoop uses Kerberos. Without it, each account of its nodes can act as any user.",
    )
    users: tuple[UserName, ...] = Field(
        default=(),
        description="Users of the cluster's realm. Each gets a password, in the secret `kerberos_user.NAME`.",
    )
    nodes: NodeList | None = Field(
        default=None, description="Two or more nodes that serve the cluster's realm. Default: `journalnodes`."
    )
    realm: Realm | None = Field(
        default=None,
        description="Your own realm, which the nodes' `/etc/krb5.conf` must know. Default: `cluster` sets one up.",
    )
    keytab: SecretName | None = Field(
        default=None, description="Name of the secret with the keytab of your own realm, in base64."
    )


class Hadoop(Model):
    """HDFS with automatic failover, and YARN."""

    namenodes: NodeList = Field(description="The two nodes that hold the metadata. One of them is active.")
    journalnodes: NodeList = Field(
        description="Three or five nodes that store each change of the metadata. A majority of them must be up."
    )
    datanodes: NodeList = Field(description="Nodes that store the blocks of files. A node's `site` is its rack.")
    clients: tuple[NodeName, ...] = Field(
        default=(),
        description="Other nodes that can connect, besides those of `spark`. They get the commands and "
        "`/etc/hadoop/conf`.",
    )
    yarn: Yarn | None = Field(default=None, description="YARN. Without it, there is only HDFS.")
    coordination: Name = Field(
        description="The ZooKeeper service in `coordination` that elects the active servers. It needs the account "
        "`hadoop` with the prefix `/hadoop/`."
    )
    kerberos: HadoopKerberos = Field(default_factory=HadoopKerberos, description="Kerberos.")
    replication: Annotated[int, Field(ge=1, le=16, strict=True)] = Field(
        default=3, description="Number of copies of each block of a new file."
    )
    directories: Annotated[tuple[BlockFolder, ...], Field(min_length=1)] = Field(
        default=(f"{DATA}/blocks",), description="Directories in which a DataNode stores blocks, one on each disk."
    )
    dead_after: Annotated[int, DurationRange("40s", "1d"), PlainSerializer(duration_text)] = Field(
        default=10 * MINUTE, description="How long a DataNode may be silent until its blocks are copied again."
    )
    namenode_memory: Size = Field(
        default="2g", description="Java heap of each NameNode, which holds all metadata."
    )
    server_memory: Size = Field(default="1g", description="Java heap of each other server.")
    version: Release = Field(default=DEFAULT_VERSION, description="Exact version.")
    source: SoftwareFile | None = Field(
        default=None,
        description="URL or path of Apache's binary archive. Required, except in a lab, which then fetches the "
        "servers with Maven.",
    )
    checksum: Sha512 | None = Field(default=None, description="SHA-512 of that archive. Required with `source`.")
    settings: dict[PropertyName, StrictBool | StrictInt | StrictFloat | PropertyText] = Field(
        default={}, description="Your own properties. The beginning of a name decides which file gets it."
    )
    backup: BackupChoice = None
    backup_exclude: tuple[HdfsPath, ...] = Field(
        default=(), description="Paths in HDFS whose content is not backed up. With `/`, only the metadata is."
    )

    @property
    def servers(self) -> dict[str, tuple[str, ...]]:
        """The nodes of each kind of server."""
        return {
            "namenode": self.namenodes,
            "zkfc": self.namenodes,
            "journalnode": self.journalnodes,
            "datanode": self.datanodes,
            "resourcemanager": self.yarn.resourcemanagers if self.yarn else (),
            "nodemanager": self.yarn.nodemanagers if self.yarn else (),
        }

    @property
    def kdc_nodes(self) -> tuple[str, ...]:
        """The nodes that serve the cluster's realm; none without one."""
        return () if self.kerberos.realm or not self.kerberos.enabled else self.kerberos.nodes or self.journalnodes

    @property
    def local_source(self) -> str:
        """The path of the archive, if it is on the control machine; otherwise empty."""
        return "" if not self.source or self.source.startswith(("http://", "https://")) else self.source
