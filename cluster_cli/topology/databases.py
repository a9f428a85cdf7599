"""The section `databases` of the topology."""

from typing import Annotated, Literal

from pydantic import BeforeValidator, Field, PlainSerializer

from cluster_cli.topology.backup import DatabaseBackup
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    SECOND,
    DurationRange,
    FilePath,
    Milliseconds,
    Name,
    NodeKey,
    NodeName,
    Port,
    TextFormat,
    duration_text,
    text_or_number,
)


def server_value(value: object) -> int | str:
    """Return the value of a server variable as the server expects it: booleans as ON or OFF, floats as text."""
    if isinstance(value, bool):
        return "ON" if value else "OFF"
    if isinstance(value, float):
        return f"{value:.9f}".rstrip("0").rstrip(".")
    return text_or_number(value)


NAME_HINT = 'letters, digits, "_", "-" and ".", starting and ending with a letter, a digit or "_"'
NAME_REGEX = r"[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_])?"
SchemaName = Annotated[str, TextFormat(NAME_REGEX, "a schema name", NAME_HINT, 64)]
AccountName = Annotated[str, TextFormat(NAME_REGEX, "an account name", NAME_HINT, 32)]
ServerValue = Annotated[
    int | str,
    BeforeValidator(server_value, json_schema_input_type=float | bool | str),
    Field(json_schema_extra={"examples": [300, "64M", "ON"]}),
]
VariableName = Annotated[str, TextFormat(r"[a-z][a-z0-9_]*", "a server variable", "such as max_connections", 64)]
MemoryPercent = Annotated[int, Field(ge=5, le=80, strict=True)]
# Binary logs are kept for a week. A delay must be shorter than that, so that a delayed node can always fetch the
# next changes.
Delay = Annotated[int, DurationRange("1m", "3d"), PlainSerializer(duration_text)]
Lease = Annotated[int, DurationRange("10s", "5m"), PlainSerializer(duration_text)]
StandbyDelay = Annotated[int, DurationRange("0s", "3d"), PlainSerializer(duration_text)]


DATABASE_PORT = 3306
DOORBELL_PORT = 9200  # port of cluster-doorbell, the HTTP health check service on each database node
# Galera's ports for group traffic, full state transfers and incremental state transfers (Galera's documentation,
# "Firewall settings").
GALERA_GROUP_PORT, STATE_TRANSFER_PORT, INCREMENTAL_TRANSFER_PORT = 4567, 4444, 4568
MODES = {"mariadb": ("galera", "replication"), "mysql": ("group_replication", "replication")}
PROCESS_NAMES = {"mariadb": "mariadbd", "mysql": "mysqld"}
RESERVED_PREFIX = "cluster"  # prefix of the accounts that `cluster` creates for its own use
REPLICATION_ACCOUNT = "cluster_replication"  # the account with which replicas log in, using a password


class DatabasePorts(Model):
    """Ports of a database on its load balancer."""

    write: Port = Field(
        default=3306, description="Port whose connections the load balancer sends to the node that accepts writes."
    )
    read: Port = Field(
        default=3307, description="Port whose connections the load balancer sends to any node that is up to date."
    )


class Account(Model):
    """An account of an application. Its password is generated and kept in the cluster's secrets."""

    schemas: Annotated[tuple[SchemaName, ...], Field(min_length=1)] = Field(
        description="Schemas that the account can use."
    )
    rights: Literal["read", "write", "owner"] = Field(
        default="write",
        description="Privileges of the account. `read` can read rows, `write` can also change rows, and `owner` "
        "can also create and change tables.",
    )


class SecondSite(Model):
    """Makes a database the second site of another one. One site accepts writes; the other replicates from it."""

    of: Name = Field(
        description="Name of the database that is the first site. The second site inherits that database's "
        "engine, mode, ports, schemas and accounts, and by default also its server settings."
    )
    witness: NodeName | None = Field(
        default=None,
        description="Node at a third site. With a witness, a site accepts writes only while it can reach the "
        "witness or the other site. A site that is cut off therefore stops accepting writes by itself, and the "
        "other site can be promoted safely.",
    )
    lease: Lease = Field(
        default=10 * SECOND,
        description="How long a site continues to accept writes after losing contact with both the witness and "
        "the other site. `cluster site promote` waits this long, so that the site that is cut off has stopped "
        "accepting writes. Only with a `witness`.",
    )
    hook: FilePath | None = Field(
        default=None,
        description="Program that runs on the control machine after the writes have moved to another site, for "
        "example to change a DNS record. The path is relative to the topology file.",
    )


class Database(Model):
    """A database whose nodes hold the same data."""

    engine: Literal["mariadb", "mysql"] = Field(default="mariadb", description="Database server.")
    mode: Literal["galera", "group_replication", "replication"] = Field(
        default="galera",
        description="Replication mode. `galera` (for MariaDB) and `group_replication` (for MySQL) fail over "
        "automatically while a majority of the nodes is up. In mode `replication` (for both engines), each write "
        "is on a replica before it is acknowledged, and failover is manual.",
    )
    nodes: NodeList = Field(description="Nodes that hold the data.")
    arbiter: NodeName | None = Field(
        default=None,
        description="Node that counts for the quorum but holds no data. Only in mode `galera`, with two or four "
        "data nodes.",
    )
    through: Name | None = Field(
        default=None,
        description="Name of the load balancer (haproxy) through which clients connect. It sends writes to one "
        "node, and distributes reads over all nodes. Default: clients connect to the nodes directly.",
    )
    ports: DatabasePorts = Field(default_factory=DatabasePorts, description="Ports on the load balancer.")
    schemas: tuple[SchemaName, ...] = Field(default=(), description="Schemas to create. They are never dropped.")
    accounts: dict[AccountName, Account] = Field(default={}, description="Accounts of applications, by name.")
    settings: dict[VariableName, ServerValue] = Field(
        default={},
        description="Server variables, for example `max_connections`. Variables that keep the data safe are set "
        "by `cluster`, and cannot be set here.",
    )
    my_cnf: str | None = Field(
        default=None,
        description="Additional lines for the server section of my.cnf, such as an option that must "
        "appear several times.",
    )
    max_lag: Milliseconds = Field(
        default=10_000, description="Maximum replication lag. A node that is further behind gets no reads."
    )
    delayed: dict[NodeKey, Delay] = Field(
        default={},
        description="Nodes that deliberately apply writes late, each with its delay. Only in mode `replication`. "
        "If data is deleted by mistake, a delayed node still has that data until the delay has passed. A delayed "
        "node serves no reads, and accepts writes only if no other node can.",
    )
    standby: dict[NodeName, StandbyDelay] = Field(
        default={},
        description="Nodes outside `nodes` that keep a replica of the database, each with its replication delay "
        "(`0s` for no delay). The replica is accessible only on the standby node itself. A node can be the "
        "standby of several databases. Only for engine `mariadb`.",
    )
    spares: tuple[NodeName, ...] = Field(
        default=(),
        description="Spare nodes, which hold no data. `cluster db replace` can replace a node of this database "
        "with one of them. A node can be a spare of several databases.",
    )
    second_site: SecondSite | None = Field(
        default=None, description="Makes this database the second site of another one, for disaster recovery."
    )
    memory_percent: MemoryPercent = Field(
        default=40,
        description="Percentage of the node's memory that is used for the buffer pool "
        "(`innodb_buffer_pool_size`).",
    )
    backup: DatabaseBackup = Field(
        default_factory=DatabaseBackup,
        description="Backup settings of this database. They override those in the top-level section `backup`.",
    )

    @property
    def voters(self) -> tuple[str, ...]:
        """Return the nodes that vote: those with data, and the arbiter."""
        return (*self.nodes, self.arbiter) if self.arbiter else self.nodes

    def delay(self, node: str) -> int:
        """Return the replication delay of a node in seconds; 0 if it is not delayed."""
        return self.delayed.get(node, 0) // SECOND
