"""Define the topology's `own_files` section, which sets where copies of the control machine's files are kept."""

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import NodeName


class OwnFiles(Model):
    """Encrypted copies of the cluster's own files: topology, secrets, certificate authorities and host keys."""

    nodes: tuple[NodeName, ...] | None = Field(
        default=None,
        description="Nodes that keep a copy, in addition to the backup nodes. Default: none in a lab or in a "
        "cluster with backup nodes, and otherwise the first three nodes of the topology.",
    )
