"""Read the settings that the role `replication` writes for this node."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, fields

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/replication.json"


@dataclass(frozen=True)
class Settings:
    """Settings of one node of a database.

    Attributes:
        engine: "mariadb" or "mysql".
        node: The name of this node.
        addresses: The address of each node of the database, by node name.
        certificate: The directory with this node's certificate.
        authority: The file with the root CA's certificate.
        user: The name of the replication account.
        passwords: The passwords of that account. The first is the current one.
        followers: The addresses of other servers that may replicate from the database, such as standbys.
        delay: The replication delay of this node in seconds.
        site: The name of this node's site, or "" if the database has only one site.
    """

    engine: str
    node: str
    port: int
    addresses: Mapping[str, str]
    certificate: str
    authority: str
    user: str
    passwords: Sequence[str]
    followers: Sequence[str] = ()
    delay: int = 0
    site: str = ""

    def address(self, node: str) -> str:
        """Return the address of a node. Raises RefusedError if the database has no such node."""
        if node not in self.addresses:
            raise RefusedError(f'the database has no node "{node}"; its nodes are {", ".join(self.addresses)}')
        return self.addresses[node]


def read_settings() -> Settings:
    """Return the settings of this node."""
    data = read_json(SETTINGS_FILE)
    return Settings(**{field.name: data[field.name] for field in fields(Settings) if field.name in data})
