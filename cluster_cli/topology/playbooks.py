"""Define the topology's `playbooks` section, which lists the user's own Ansible playbooks."""

from typing import Annotated

from pydantic import Field

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import FilePath, TextFormat

StageName = Annotated[str, TextFormat("[a-z][a-z0-9_]*", "a stage", "such as web or load_balancer", 40)]


class Playbook(Model):
    """One of your own playbooks, and the stage (a step of `cluster up`) before or after which it runs."""

    file: FilePath = Field(description="Path of the playbook, relative to the topology file.")
    before: StageName | None = Field(
        default=None,
        description="Stage before which the playbook runs, for example `web`. Default: it runs after all stages.",
    )
    after: StageName | None = Field(default=None, description="Stage after which the playbook runs.")
    nodes: NodeList | None = Field(
        default=None,
        description="Nodes to which the playbook is limited. A play runs on a node only if the node is listed "
        "here and also matches the play's `hosts` pattern. Default: all nodes.",
    )
