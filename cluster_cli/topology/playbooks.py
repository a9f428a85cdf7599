"""Ansible playbooks of the user."""

from typing import Annotated

from pydantic import Field

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import FilePath, TextFormat

StageName = Annotated[str, TextFormat("[a-z][a-z0-9_]*", "a stage", "such as web or load_balancer", 40)]


class Playbook(Model):
    """A playbook of the user, with its place among the stages."""

    file: FilePath = Field(description="Path of the playbook, relative to the topology file.")
    before: StageName | None = Field(
        default=None,
        description="Stage before which the playbook runs, for example `web`. Default: it runs after all stages.",
    )
    after: StageName | None = Field(default=None, description="Stage after which the playbook runs.")
    nodes: NodeList | None = Field(
        default=None,
        description="Nodes to which the playbook is limited. A play runs only on those of them that its `hosts` "
        "pattern also matches. Default: all nodes.",
    )
