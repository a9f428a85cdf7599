"""Read the settings that the role memcached writes for this node."""

from collections.abc import Mapping
from dataclasses import dataclass

from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/memcached/node.json"


@dataclass(frozen=True)
class Settings:
    """Settings of one server.

    Attributes:
        authority: The file with the root CA certificate, or "" if the server does not use TLS.
        accounts: The password of each account, by name. Empty if clients do not log in.
        admin_port: The port on 127.0.0.1 that speaks the text protocol without TLS; 0 if there is none.
    """

    cache: str
    address: str
    port: int
    authority: str
    accounts: Mapping[str, str]
    admin_port: int = 0


def read_settings(path: str = SETTINGS_FILE) -> Settings:
    """Return the settings of this node."""
    return Settings(**read_json(path))
