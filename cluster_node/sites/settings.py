"""Read the settings that the role `sites` writes for this node."""

from collections.abc import Mapping
from dataclasses import dataclass, fields
from typing import Any, ClassVar

from cluster_node.base.copy_source import CopySource
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.site_primary import SERVICE_SETTINGS


@dataclass(frozen=True)
class BasePair:
    """The settings of a "pair": the two sites of a database or a share.

    roles/sites/meta/argument_specs.yml describes most fields.

    Attributes:
        node: The name of this node.
        addresses: The address of each node, including the witness.
        sites: The site of each node. The witness's site is the empty string.
        common: The settings that all pairs share: ports, certificates and the replication account.
    """

    kind: ClassVar[str]
    name: str
    second: str
    node: str
    addresses: Mapping[str, str]
    sites: Mapping[str, str]
    lease: int
    common: Mapping[str, Any]

    @property
    def site(self) -> str:
        """Return this node's site, or "" on the witness."""
        return self.sites[self.node]

    @property
    def other_site(self) -> str:
        """Return the site to which this node does not belong."""
        return self.second if self.site == self.name else self.name

    def nodes_at(self, site: str) -> list[str]:
        """Return the nodes of a site. If `site` is empty, return a list with the witness, if there is one."""
        return [node for node, node_site in self.sites.items() if node_site == site]

    def node_at(self, address: str) -> str:
        """Return the name of the node that has this address. If no node has it, return the address."""
        return next((node for node, node_address in self.addresses.items() if node_address == address), address)


@dataclass(frozen=True)
class Pair(BasePair):
    """A database with two sites."""

    kind: ClassVar[str] = "database"
    engine: str
    mode: str
    max_lag: int
    domain: int
    port: int
    password: str

    def copy_source(self, node: str) -> CopySource:
        """Return a client for the service that sends copies of a node's data (role backup_source)."""
        settings = {**self.common, "port": self.common["source_port"]}
        return CopySource(settings, {"name": node, "address": self.addresses[node]})


@dataclass(frozen=True)
class SharePair(BasePair):
    """A share with two sites."""

    kind: ClassVar[str] = "share"
    interval: int
    folder: str


def read_all_pairs() -> dict[str, BasePair]:
    """Return all pairs to which this node belongs, by name."""
    common = read_json(SERVICE_SETTINGS)
    rows = [*((Pair, row) for row in common["pairs"]), *((SharePair, row) for row in common["shares"])]
    return {
        row["name"]: pair_class(
            node=common["node"],
            addresses={node["name"]: node["address"] for node in row["nodes"]},
            sites={node["name"]: node["site"] for node in row["nodes"]},
            common=common,
            **{field.name: row[field.name] for field in fields(pair_class) if field.name in row},
        )
        for pair_class, row in rows
    }


def read_any_pair(name: str) -> BasePair:
    """Return the pair of a database or a share. Raises RefusedError if this node does not belong to it."""
    if pair := read_all_pairs().get(name):
        return pair
    raise RefusedError(f"this node has no settings for the sites of `{name}`. Next: cluster up")


def read_pair(name: str) -> Pair:
    """Return the pair of a database. Raises RefusedError if this node does not belong to it."""
    if isinstance(pair := read_any_pair(name), Pair):
        return pair
    raise RefusedError(f"`{name}` is not a database")
