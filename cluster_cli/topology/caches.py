"""The section `caches` of the topology."""

from typing import Annotated, Literal

from pydantic import Field

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.databases import AccountName
from cluster_cli.topology.fields import Name, Port, Size, TextFormat

SENTINEL_PORT = 26379  # Sentinel's standard port
# Accounts that `cluster` creates in each cache. CHECK_ACCOUNT can run only PING and ROLE. Load balancers use it to
# find the primary.
CLUSTER_ACCOUNT, CHECK_ACCOUNT = "cluster", "cluster_watcher"
Engine = Literal["redis", "valkey", "memcached"]
Persistence = Literal["off", "snapshots", "log"]
DEFAULT_PORTS = {"redis": 6379, "valkey": 6379, "memcached": 11211}  # by engine
REPLICATED_ENGINES = ("redis", "valkey")  # engines with a primary, replicas and Sentinel

KeyPattern = Annotated[str, TextFormat(r"[!-~]+", "a key pattern", "without spaces, such as session:*", 200)]
Command = Annotated[
    str,
    TextFormat(r"[A-Za-z][A-Za-z_-]*([ |][A-Za-z][A-Za-z_-]*)?", "a command", "such as KEYS or CLIENT LIST", 60),
]


class CacheAccount(Model):
    """An account of an application. Its password is generated and kept in the cluster's secrets."""

    keys: Annotated[tuple[KeyPattern, ...], Field(min_length=1)] = Field(
        default=("*",), description="Patterns of the keys that the account can use."
    )
    channels: tuple[KeyPattern, ...] | None = Field(
        default=None, description="Patterns of the Pub/Sub channels that the account can use. Default: `keys`."
    )
    rights: Literal["read", "write", "owner"] = Field(
        default="write",
        description="Privileges of the account. `read` can read keys, `write` can also change keys, and `owner` "
        "can also list and delete all keys.",
    )
    commands: tuple[Command, ...] = Field(
        default=(),
        description="Further commands that the account can run, such as `KEYS`, `CLIENT LIST` or `CONFIG GET`. "
        "Commands that change the servers' settings, accounts or replication are refused.",
    )


class CacheSite(Model):
    """The second site of a cache, which holds replicas. Sentinel never fails over from one site to the other."""

    site: Name = Field(description="Name of the second site. It consists of the cache's nodes with this `site`.")
    through: Name | None = Field(default=None, description="Name of the load balancer at that site.")


class Cache(Model):
    """An in-memory store: a primary, its replicas, and Sentinels that replace a failed primary."""

    engine: Engine = Field(default="redis", description="Server software. Debian 12 has no package for `valkey`.")
    nodes: NodeList = Field(description="Nodes that hold the data.")
    sentinels: NodeList | None = Field(
        default=None,
        description="Nodes that run Sentinel; at least three are needed. Default: the nodes in `nodes`.",
    )
    through: Name | None = Field(
        default=None,
        description="Name of the load balancer (haproxy) that connects clients to the primary. Default: none; "
        "clients ask Sentinel for the address of the primary.",
    )
    second_site: CacheSite | None = Field(
        default=None,
        description="Set this if the nodes are at two sites. Use `cluster site` to switch between the sites.",
    )
    port: Port | None = Field(
        default=None,
        description="Port of the servers, and of the load balancer. Default: 6379, or 11211 for memcached.",
    )
    memory: Size = Field(default="1g", description="Maximum size of the data (`maxmemory`).")
    eviction: Literal[
        "noeviction",
        "allkeys-lru",
        "allkeys-lfu",
        "allkeys-random",
        "volatile-lru",
        "volatile-lfu",
        "volatile-random",
        "volatile-ttl",
    ] = Field(
        default="noeviction",
        description="Which keys are deleted when the memory is full (`maxmemory-policy`). With `noeviction`, no "
        "keys are deleted, and writes are refused instead.",
    )
    persistence: Persistence | None = Field(
        default=None,
        description="Which data survives if all nodes fail. `off` keeps nothing, `snapshots` keeps a "
        "snapshot that is up to an hour old, and `log` keeps all writes except those of the last second. "
        "Default: `log` with `eviction: noeviction`, and otherwise `snapshots`.",
    )
    min_replicas_to_write: Annotated[int, Field(ge=0, le=10, strict=True)] = Field(
        default=1,
        description="Number of replicas that must be connected for the primary to accept writes. With 0, a "
        "primary that is cut off from its replicas still accepts writes. Those writes are lost at a failover.",
    )
    backup: BackupChoice = None
    accounts: dict[AccountName, CacheAccount] = Field(
        default={},
        description="Accounts of applications, by name. Default for memcached: the account `app`.",
    )
    login: bool = Field(
        default=True, description="Whether memcached demands a login. The other engines always do."
    )
    tls: bool = Field(default=True, description="Whether memcached uses TLS. The other engines always do.")

    @property
    def default_account(self) -> str:
        """Return the account that a memcached has if the topology lists none; otherwise empty."""
        return "app" if self.engine == "memcached" and self.login and not self.accounts else ""

    @property
    def account_names(self) -> tuple[str, ...]:
        """Return the accounts of applications."""
        return (self.default_account,) if self.default_account else tuple(self.accounts)

    @property
    def service_port(self) -> int:
        """Return the port of the servers."""
        return self.port or DEFAULT_PORTS[self.engine]

    @property
    def effective_persistence(self) -> Persistence:
        """Return what the servers write to disk. A cache that never evicts keys is a store, so it keeps a log."""
        if self.engine not in REPLICATED_ENGINES:
            return "off"
        return self.persistence or ("log" if self.eviction == "noeviction" else "snapshots")

    @property
    def balancers(self) -> tuple[str, ...]:
        """Return the names of the load balancers, at both sites."""
        names = (self.through, self.second_site.through if self.second_site else None)
        return tuple(dict.fromkeys(filter(None, names)))

    @property
    def voters(self) -> tuple[str, ...]:
        """Return the nodes that run Sentinel."""
        return self.sentinels or self.nodes

    @property
    def members(self) -> tuple[str, ...]:
        """Return all nodes of the cache: the nodes with data, and the nodes that run Sentinel."""
        return tuple(dict.fromkeys((*self.nodes, *self.voters)))


def cache_account(cache: str, account: str) -> str:
    """Return the name of the secret that holds an account's password."""
    return f"cache_{cache}.{account}"
