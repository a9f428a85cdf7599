"""Read the settings that the role redis writes for this node."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from cluster_node.base.files import read_json
from cluster_node.base.majority import majority_of
from cluster_node.redis.connection import Login

SETTINGS_FILE = "/etc/cluster/redis/node.json"
SENTINEL_PORT = 26379


class Settings(NamedTuple):  # not a dataclass, because importing that module would slow down each health check
    """Settings of one node of a cache.

    Attributes:
        cache: The name of the cache.
        engine: "redis" or "valkey". This is also the name of the system account that runs the processes.
        address: The address of this node.
        servers: The address of each node with a server, by node name.
        sentinels: The address of each node with a Sentinel, by node name.
        state: The directory with the server's data. The configuration file that the server rewrites is there too.
        sentinel_state: The directory with the configuration file that Sentinel rewrites.
        live: The file with the settings that are applied to the running server.
        append_only: Whether the server writes an append-only log.
        authority: The file with the root CA certificate.
        user: The account with which this package's programs log in.
        passwords: The passwords of that account. The first is the current one.
        site: If the cache has two sites, the addresses of the servers at this node's site.
    """

    cache: str
    engine: str
    address: str
    port: int
    servers: Mapping[str, str]
    sentinels: Mapping[str, str]
    state: str
    sentinel_state: str
    live: str
    append_only: bool
    authority: str
    user: str
    passwords: Sequence[str]
    site: Sequence[str] = ()

    def is_at_own_site(self, address: str) -> bool:
        """Return whether a server is at this node's site. With only one site, every server is."""
        return not self.site or address in self.site

    @property
    def login(self) -> Login:
        """Return the credentials with which this package's programs log in."""
        return Login(self.authority, self.user, self.passwords)

    @property
    def quorum(self) -> int:
        """Return the number of Sentinels that form a majority."""
        return majority_of(len(self.sentinels))


def read_settings(path: str = SETTINGS_FILE) -> Settings:
    """Return the settings of this node."""
    data = read_json(path)
    return Settings(**{name: data[name] for name in Settings._fields if name in data})
