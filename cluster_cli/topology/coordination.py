"""The section `coordination` of the topology: small stores for locks, leader elections and configuration."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.databases import AccountName
from cluster_cli.topology.fields import MINUTE, DurationRange, NodeName, Size, TextFormat, duration_text

KeyPrefix = Annotated[str, TextFormat(r"/[A-Za-z0-9_./-]*", "a key prefix", "such as /shop/")]


class CoordinationAccount(Model):
    """An account of an application. Its password is generated and kept in the cluster's secrets."""

    prefixes: Annotated[tuple[KeyPrefix, ...], Field(min_length=1)] = Field(
        default=("/",), description="Prefixes of the keys that the account can use, for example `/shop/`."
    )
    rights: Literal["read", "write"] = Field(
        default="write",
        description="Privileges of the account. `read` can read keys, and `write` can also change and delete "
        "them. ZooKeeper supports only `write`.",
    )


class Coordination(Model):
    """A store whose nodes agree on each write by majority."""

    engine: Literal["etcd", "zookeeper"] = Field(default="etcd", description="Server software.")
    nodes: NodeList = Field(
        description="Nodes that hold the data; there must be three or five. The service is available while a "
        "majority of them is up."
    )
    clients: tuple[NodeName, ...] = Field(
        default=(),
        description="Other nodes that can connect. They get a client certificate.",
    )
    accounts: dict[AccountName, CoordinationAccount] = Field(
        default={}, description="Accounts of applications, by name."
    )
    port: Annotated[int, Field(ge=1024, le=65533, strict=True)] = Field(
        default=2379,
        description="Port for clients. Members and metrics use the next two. Choose another, such as 12379, in a "
        "cluster with Kubernetes. It cannot change later. Only for engine `etcd`.",
    )
    quota: Size = Field(
        default="2g",
        description="Maximum size of the data, at most `8g`. When it is reached, writes fail. Only for "
        "engine `etcd`.",
    )
    memory: Size = Field(
        default="512m",
        description="Java heap size of each server. All data must fit into half of the heap. Only for engine "
        "`zookeeper`.",
    )
    open_prefixes: tuple[KeyPrefix, ...] = Field(
        default=(),
        description="Prefixes that all members and clients can use with their certificate alone, for software "
        "that cannot log in. Only for engine `zookeeper`.",
    )
    max_session: Annotated[int, DurationRange("4s", "10m"), PlainSerializer(duration_text)] = Field(
        default=MINUTE,
        description="Longest session timeout that a client gets. A silent client keeps its locks for that long. "
        "Only for engine `zookeeper`.",
    )
    backup: BackupChoice = None
