"""Read the settings that role glusterfs writes for this node."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/glusterfs.json"
READ_ONLY = "features.read-only"  # a volume option


@dataclass(frozen=True)
class Share:
    """A shared file system. It is stored in a GlusterFS volume with the same name.

    Attributes:
        folder: The directory that contains the brick on each node.
        nodes: The addresses of the nodes with a brick. An arbiter comes last.
        arbiter: Whether the last node is an arbiter.
        options: The options of the volume.
    """

    name: str
    folder: str
    nodes: Sequence[str]
    arbiter: bool
    options: Mapping[str, str]

    @property
    def has_two_sites(self) -> bool:
        """Return whether the share has two sites. If so, cluster-sites.service decides when it accepts writes."""
        return self.options.get(READ_ONLY) == "on"

    @property
    def data_nodes(self) -> Sequence[str]:
        """Return the addresses of the nodes that store the files. An arbiter does not count."""
        return self.nodes[:-1] if self.arbiter else self.nodes

    @property
    def brick(self) -> str:
        """Return the brick's directory.

        The brick is a subdirectory of `folder`. If the share's disk is not mounted, the brick is therefore missing
        rather than empty.
        """
        return f"{self.folder}/brick"

    @property
    def bricks(self) -> tuple[str, ...]:
        """Return all bricks in GlusterFS's format, "ADDRESS:DIRECTORY"."""
        return tuple(f"{address}:{self.brick}" for address in self.nodes)


@dataclass(frozen=True)
class Settings:
    """The settings of one node.

    Attributes:
        address: The address of this node.
        peers: The addresses of all nodes in the pool.
        shares: All shares of the pool.
    """

    address: str
    peers: Sequence[str]
    shares: Sequence[Share]

    @property
    def other_peers(self) -> list[str]:
        """Return the addresses of the other nodes."""
        return [address for address in self.peers if address != self.address]

    def own_brick(self, share: Share) -> str:
        """Return this node's brick in GlusterFS's format, "ADDRESS:DIRECTORY"."""
        return f"{self.address}:{share.brick}"

    @property
    def own_shares(self) -> list[Share]:
        """Return the shares that have a brick on this node."""
        return [share for share in self.shares if self.address in share.nodes]


def read_settings(path: str = SETTINGS_FILE) -> Settings:
    """Return the settings of this node."""
    document = read_json(path)
    return Settings(document["address"], document["peers"], [Share(**share) for share in document["shares"]])
