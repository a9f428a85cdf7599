"""Define the topology's `applications` section, which gives the user's own software its connection settings."""

from typing import Annotated

from pydantic import Field

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.databases import AccountName
from cluster_cli.topology.fields import Name, TextFormat, UserName

KeyName = Annotated[str, TextFormat(r"[a-z][a-z0-9_]*", "the name of a secret", "such as session_key", 40)]
UnitName = Annotated[
    str, TextFormat(r"[A-Za-z0-9][A-Za-z0-9_.@:-]*", "a systemd unit", "such as shop-worker.service", 200)
]


class Application(Model):
    """Your own software. Its nodes get files with the addresses, passwords and CA certificate that it needs."""

    nodes: NodeList = Field(description="Nodes that get the settings.")
    user: UserName = Field(
        default="root",
        description="The only account that can read the settings, besides root. If a node lacks the account, it "
        "is created as a system account.",
    )
    databases: dict[Name, AccountName] = Field(
        default={}, description="Databases that the application uses, each with one of the database's accounts."
    )
    caches: dict[Name, AccountName | None] = Field(
        default={},
        description="Caches that the application uses, each with one of the cache's accounts. Write `null` for a "
        "memcached that lists no accounts.",
    )
    shares: tuple[Name, ...] = Field(
        default=(), description="Shares that the application uses. Its nodes must mount them."
    )
    secrets: tuple[KeyName, ...] = Field(
        default=(),
        description="Names of the application's own secrets, such as a key for cookies. Their values are "
        "generated, and are the same on all nodes.",
    )
    restart: tuple[UnitName, ...] = Field(
        default=(),
        description="Your systemd units that read the settings when they start. After a change of the settings, "
        "they are restarted on one node at a time, if they are running.",
    )
