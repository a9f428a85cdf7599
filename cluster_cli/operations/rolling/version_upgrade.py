"""Change the version of a service's own software, one node at a time."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial

from cluster_cli.base.caller import tell
from cluster_cli.control.hooks import OwnVersion, hooks
from cluster_cli.operations.rolling.changes import Options
from cluster_cli.operations.rolling.package_upgrade import interrupted_first
from cluster_cli.operations.rolling.traffic import apply_unverified
from cluster_cli.operations.rolling.turns import NodeChange
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.topology_change import Refusal, TopologyChange, prepare_change
from cluster_cli.operations.upgrade import progress
from cluster_cli.operations.upgrade.order import client_effects, order_nodes
from cluster_cli.operations.upgrade.plan import NodePlan, UpgradePlan
from cluster_cli.render.node_edits.yaml_text import find_key, parse_yaml
from cluster_cli.render.workspace import Workspace


def with_version(section: str, version: str, text: str) -> str:
    """Return the text of a topology with another `version` in a section."""
    value = parse_yaml(text)
    for key in (section, "version"):
        position = find_key(value, key)
        assert position, "the topology is valid"
        value = position[0].entries[position[1]].value
    return text if value.content.scalar == version else f"{text[: value.start]}{version}{text[value.end :]}"


@dataclass
class VersionUpgrade:
    """An upgrade of a service with the hook `upgrade`. It has the methods of `PackageUpgrade`."""

    workspace: Workspace
    options: Options
    service: str
    version: str
    reboots: dict[str, list[str]] = field(default_factory=dict)

    @property
    def own(self) -> OwnVersion:
        """What the service knows about its upgrades."""
        found: OwnVersion = hooks("upgrade", [self.service])[self.service]
        return found

    def edit(self) -> TopologyChange:
        """Return the topology with the new version. Raises ClusterError if that is not valid."""
        refusal = Refusal(
            f"the topology cannot have {self.own.title} {self.version}",
            f"name an exact version, such as {self.own.example}",
        )
        return prepare_change(self.workspace, (), partial(with_version, self.service, self.version), refusal)

    def plan(self) -> UpgradePlan:
        """Return the plan. Raises ClusterError if the step is not safe."""
        first, topology = self.own.first_nodes(self.workspace), self.workspace.topology
        wanted = self.edit().topology
        document = gather(topology, self.workspace.inventory)
        old, interrupted = self.own.running(wanted, document), progress.nodes_to_repeat(self.workspace)
        due = [node for node in old if old[node] != self.version or node in interrupted]
        ordered = interrupted_first(order_nodes(topology, document, due), interrupted)
        plans = [
            NodePlan(
                node,
                versions=[f"{self.own.title} {old[node]} -> {self.version}"],
                effects=list(client_effects(topology, document, node)),
                continues=node in interrupted,
            )
            for node in sorted(ordered, key=lambda node: node not in first)
        ]
        return UpgradePlan(plans, no_return=f"the first node; {self.own.title} cannot go back to an older version")

    def prepare(self, _nodes: Sequence[str]) -> None:
        """Write the version into the topology. Runs leave the version of each node alone until its turn."""
        if (changed := self.edit()).diff:
            changed.write(self.workspace.paths.lock)
            tell(f"{changed.path.name} now has `{self.service}.version: {self.version}`")

    def node_change(self, plan: NodePlan) -> NodeChange:
        """Return the change that upgrades a node."""

        def upgrade(workspace: Workspace) -> None:
            nodes = [plan.node]
            apply_unverified(
                workspace, self.options, [self.service], nodes, nodes, variables=dict(self.own.variables)
            )

        return NodeChange(plan.node, f"gets {self.own.title} {self.version}", upgrade)

    def finish(self) -> None:
        """Do nothing. The run that ends the last node's drain also applies the cluster's own objects."""
