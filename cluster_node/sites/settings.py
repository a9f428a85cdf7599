"""The settings that role sites writes for this node."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from cluster_node.base.copy_source import CopySource
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.site_primary import SERVICE_SETTINGS


@dataclass(frozen=True)
class Pair:
    """A database with two sites, as this node sees it. roles/sites/meta/argument_specs.yml describes most fields.

    Attributes:
        node: The name of this node.
        addresses: The address of each node, including the witness.
        sites: The site of each node. It is empty for the witness.
        common: The settings that all pairs share: ports, certificates and the account for replication.
    """

    name: str
    second: str
    engine: str
    mode: str
    node: str
    addresses: Mapping[str, str]
    sites: Mapping[str, str]
    lease: int
    max_lag: int
    domain: int
    port: int
    password: str
    common: Mapping[str, Any]

    @property
    def site(self) -> str:
        """Return the site of this node; empty on the witness."""
        return self.sites[self.node]

    @property
    def other_site(self) -> str:
        """Return the site to which this node does not belong."""
        return self.second if self.site == self.name else self.name

    def nodes_at(self, site: str) -> list[str]:
        """Return the nodes of a site. For the empty name, return the witness if there is one."""
        return [node for node, own in self.sites.items() if own == site]

    def node_at(self, address: str) -> str:
        """Return the name of the node with an address; the address itself if it is unknown."""
        return next((node for node, own in self.addresses.items() if own == address), address)

    def copy_source(self, node: str) -> CopySource:
        """Return a client for the service that sends copies of a node's data (role backup_source)."""
        settings = {**self.common, "port": self.common["source_port"]}
        return CopySource(settings, {"name": node, "address": self.addresses[node]})


def read_pairs() -> dict[str, Pair]:
    """Return the pairs of this node by name."""
    common = read_json(SERVICE_SETTINGS)
    plain = ("name", "second", "engine", "mode", "lease", "max_lag", "domain", "port", "password")
    return {
        row["name"]: Pair(
            node=common["node"],
            addresses={node["name"]: node["address"] for node in row["nodes"]},
            sites={node["name"]: node["site"] for node in row["nodes"]},
            common=common,
            **{name: row[name] for name in plain},
        )
        for row in common["pairs"]
    }


def read_pair(name: str) -> Pair:
    """Return a pair. Raises RefusedError if this node does not belong to it."""
    if pair := read_pairs().get(name):
        return pair
    raise RefusedError(f"this node has no settings for the sites of {name}. Next: cluster up")
