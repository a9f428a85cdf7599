"""Refuse a run that would take over another cluster's machine, or stop nodes that Kubernetes still needs."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.members import majority
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.services.kubernetes.edits import losses
from cluster_cli.topology.model import Topology

AUTHORITY = "kubernetes_authority"


def arguments(topology: Topology, node: str) -> list[str]:
    """Return whether the node is to be a member."""
    return ["member" if topology.kubernetes and node in topology.kubernetes.nodes else "other"]


def check(topology: Topology, answers: NodeOutputs, secrets: ValidSecrets) -> None:
    """Raise ClusterError if the run would do harm."""
    if not (kubernetes := topology.kubernetes):
        return
    own = "".join(secrets.get(AUTHORITY, ()))
    for node, answer in answers.items():
        foreign = [*answer["others"], *(["/etc/kubernetes"] if answer["authority"].strip() not in own else [])]
        if node in kubernetes.nodes and foreign:
            raise ClusterError(
                f"{node} belongs to another cluster of Kubernetes",
                why=f"it has {' and '.join(foreign)}; nothing was changed",
                hint="use another machine, or take this one out of that cluster, and move the directory away",
            )
    voting = [node for node, answer in answers.items() if answer["votes"] and answer["authority"].strip() in own]
    leaving = [node for node in voting if node not in kubernetes.control_plane]
    if leaving and len(voting) - len(leaving) < majority(voting):
        raise ClusterError(
            f"etcd would lose its majority without {' and '.join(leaving)}",
            why=f"its members run on {', '.join(voting)}; nothing was changed",
            hint="put them back into `kubernetes.control_plane`, and exchange one node at a time",
        )
    if busy := [
        node for node, answer in answers.items() if answer["takes_pods"] and answer["authority"].strip() in own
    ]:
        raise ClusterError(
            f"{busy[0]} has left `kubernetes`, but was not drained",
            why="its pods would be stopped without regard to their disruption budgets; nothing was changed",
            hint=f"put it back, then: cluster node drain {busy[0]}, or cluster node remove {busy[0]}",
        )


PRECHECK = Precheck("kubernetes.existing", arguments, check, losses)
