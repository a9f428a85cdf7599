"""Upgrade Kubernetes by one minor version at most: the control plane first, and one node at a time."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.kubeconfig import kubernetes_of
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
from cluster_cli.services.kubernetes.configuration import etcd_tag
from cluster_cli.services.kubernetes.members import NAME
from cluster_cli.services.kubernetes.status import STATUS, KubernetesRow
from cluster_node.kubernetes.versions import SAFE_ETCD, default_etcd, etcd_obstacle, kubernetes_obstacle

NO_RETURN = "the first node; Kubernetes cannot go back to an older version"
SAFE_TAG = f"{'.'.join(map(str, SAFE_ETCD))}-0"


def with_version(version: str, text: str) -> str:
    """Return the text of a topology with another `kubernetes.version`."""
    value = parse_yaml(text)
    for key in (NAME, "version"):
        position = find_key(value, key)
        assert position, "the topology is valid"
        value = position[0].entries[position[1]].value
    return text if value.content.scalar == version else f"{text[: value.start]}{version}{text[value.end :]}"


def refuse_unsafe_step(row: KubernetesRow, version: str, etcd: str) -> None:
    """Raise ClusterError unless every node is known, and can go to these versions of Kubernetes and etcd."""
    if silent := [node for node, state in row["nodes"].items() if not state["version"]]:
        hint = "see: cluster status; remove or replace a node that is lost"
        raise ClusterError(
            f"the version of {', '.join(silent)} is not known", why="nothing was changed", hint=hint
        )
    for node, state in row["nodes"].items():
        if reason := kubernetes_obstacle(str(state["version"]), version):
            raise ClusterError(
                f"{node} cannot get {version}", why=reason, hint="name another version", code=Exit.USAGE
            )
    for running in (server["etcd_version"] for server in row["control_plane"].values()):
        if running and (reason := etcd_obstacle(running, etcd)):
            raise ClusterError(
                f"Kubernetes {version} would change etcd in a way that can damage it",
                why=f"{reason}; nothing was changed",
                hint=f"set `kubernetes.sources.etcd_tag` to {SAFE_TAG} or a later 3.5, and run `cluster up`; "
                "then remove the field, and repeat this command",
                code=Exit.USAGE,
            )


@dataclass
class KubernetesUpgrade:
    """An upgrade of Kubernetes. It has the methods of `PackageUpgrade`."""

    workspace: Workspace
    options: Options
    version: str
    reboots: dict[str, list[str]] = field(default_factory=dict)

    def edit(self) -> TopologyChange:
        """Return the topology with the new version. Raises ClusterError if that is not valid."""
        refusal = Refusal(
            f"the topology cannot have Kubernetes {self.version}", "name an exact version, such as 1.34.3"
        )
        return prepare_change(self.workspace, (), partial(with_version, self.version), refusal)

    def plan(self) -> UpgradePlan:
        """Return the plan. Raises ClusterError if the step is not safe."""
        kubernetes, topology = kubernetes_of(self.workspace), self.workspace.topology
        etcd = etcd_tag(self.edit().topology, kubernetes) or default_etcd(self.version)
        document = gather(topology, self.workspace.inventory)
        row, interrupted = STATUS.of(document), progress.nodes_to_repeat(self.workspace)
        refuse_unsafe_step(row, self.version, etcd)
        old = {node: state["version"] for node, state in row["nodes"].items()}
        due = [node for node in old if old[node] != self.version or node in interrupted]
        ordered = interrupted_first(order_nodes(topology, document, due), interrupted)
        plans = [
            NodePlan(
                node,
                versions=[f"Kubernetes {old[node]} -> {self.version}"],
                effects=list(client_effects(topology, document, node)),
                continues=node in interrupted,
            )
            for node in sorted(ordered, key=lambda node: node not in kubernetes.control_plane)
        ]
        return UpgradePlan(plans, no_return=NO_RETURN)

    def prepare(self, _nodes: Sequence[str]) -> None:
        """Write the version into the topology. Runs leave the version of each node alone until its turn."""
        if (changed := self.edit()).diff:
            changed.write(self.workspace.paths.lock)
            tell(f"{changed.path.name} now has `kubernetes.version: {self.version}`")

    def node_change(self, plan: NodePlan) -> NodeChange:
        """Return the change that upgrades a node."""

        def upgrade(workspace: Workspace) -> None:
            nodes = [plan.node]
            apply_unverified(workspace, self.options, [NAME], nodes, nodes, variables={"kubernetes_upgrade": True})

        return NodeChange(plan.node, f"gets Kubernetes {self.version}", upgrade)

    def finish(self) -> None:
        """Do nothing. The run that ends the last node's drain also applies the cluster's own objects."""
