"""Refuse a run that would take over another Slurm, lose its queue, end running jobs, or mix up users."""

import json

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.services.slurm.configuration import state_folder
from cluster_cli.topology.model import Topology

UNCHANGED = "nothing was changed"


def arguments(topology: Topology, node: str) -> list[str]:
    """Return the IDs of the users that the node is to have."""
    users = topology.slurm.users if topology.slurm and node in topology.slurm.nodes else {}
    return [json.dumps({name: user.uid for name, user in users.items()})]


def check(topology: Topology, answers: NodeOutputs, _: ValidSecrets) -> None:
    """Raise ClusterError if the run would do harm."""
    if not (slurm := topology.slurm):
        return
    folder = state_folder(topology, slurm)
    for node, answer in answers.items():
        if node in slurm.nodes and answer["foreign"]:
            raise ClusterError(
                f"{node} belongs to another cluster of Slurm",
                why=f"it has {answer['foreign']}, which `cluster` did not write; {UNCHANGED}",
                hint="use another machine, or take this one out of that cluster, and move the file away",
            )
        if answer["conflicts"]:
            raise ClusterError(
                f"{node} cannot get the users of `slurm.users`",
                why=f"{'; '.join(answer['conflicts'])}; {UNCHANGED}",
                hint="give the user the ID that they have on all nodes, or a name and an ID that are free",
            )
        if answer["state"] not in ("", folder):
            raise ClusterError(
                f"the queue of Slurm would be lost, because {folder} does not have it",
                why=f"slurmctld on {node} keeps it in {answer['state']}; {UNCHANGED}",
                hint="put the former share back, or stop slurmctld on both controllers and copy that directory",
            )
        if answer["runs_jobs"] and node not in slurm.compute_nodes:
            raise ClusterError(
                f"{node} has left its partitions, but still runs jobs",
                why=f"they would be ended; {UNCHANGED}",
                hint=f"put it back, then: cluster node drain {node}, or cluster node remove {node}",
            )


PRECHECK = Precheck("slurm.existing", arguments, check)
