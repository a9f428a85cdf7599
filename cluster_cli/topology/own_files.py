"""The section `own_files` of the topology: copies of the files that a control machine needs."""

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import NodeName


class OwnFiles(Model):
    """Encrypted copies of the cluster's own files: topology, secrets, certificate authorities and host keys."""

    nodes: tuple[NodeName, ...] | None = Field(
        default=None,
        description="Nodes that keep a copy, in addition to the backup nodes. Default: the first three nodes. In "
        "a lab, or if there are backup nodes, the default is no additional nodes.",
    )
