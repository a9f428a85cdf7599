"""Refuse a run that would take over another Slurm, lose its queue, end running jobs, or mix up users."""

import json
from collections.abc import Iterator

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.holdings import Loss
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.services.slurm.configuration import state_folder
from cluster_cli.topology.model import Topology

UNCHANGED = "nothing was changed"
SHOWN_JOBS = 10


def arguments(topology: Topology, node: str) -> list[str]:
    """Return the IDs of the users that the node is to have, and for a controller, the partitions."""
    slurm = topology.slurm
    users = slurm.users if slurm and node in slurm.nodes else {}
    partitions = slurm.partitions if slurm and node in slurm.controllers else {}
    return [
        json.dumps({name: user.uid for name, user in users.items()}),
        json.dumps({name: row.nodes for name, row in partitions.items()}),
    ]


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


def losses(topology: Topology, answers: NodeOutputs) -> tuple[Loss, ...]:
    """Return the changes that would end jobs."""
    return (*partition_losses(topology, answers), *user_losses(topology, answers))


def user_losses(topology: Topology, answers: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss for each removed user who has jobs. With the REST API, each such change ends all tokens."""
    rows = {(job, user) for answer in answers.values() for job, user in answer.get("jobs_of_leaving", ())}
    users, has_tokens = (topology.slurm.users, bool(topology.slurm.rest)) if topology.slurm else ({}, False)
    for user in sorted({user for answer in answers.values() for user in answer.get("moving_users", ())}):
        jobs = sorted(job for job, owner in rows if owner == user)
        ended = [f"{count(len(jobs), 'job')} ({', '.join(jobs[:SHOWN_JOBS])})"] * bool(jobs)
        if ended := ended + ["the tokens of all users"] * has_tokens:
            text = f"{'returns' if user in users else 'is removed'}, which would end {' and '.join(ended)}"
            yield Loss(f"slurm.users.{user}", text, "keep the user until the jobs have ended" * bool(jobs))


def partition_losses(topology: Topology, answers: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss for each partition that is removed or gets smaller under its jobs."""
    known = {
        name: jobs for answer in answers.values() for name, jobs in answer["jobs"].items() if jobs is not None
    }
    unknown = {name: None for answer in answers.values() for name in answer["jobs"]}
    for name, jobs in (unknown | known).items():
        path, stays = f"slurm.partitions.{name}", bool(topology.slurm and name in topology.slurm.partitions)
        change = "loses nodes" if stays else "is removed or renamed"
        if jobs is None:
            yield Loss(path, f"{change}, and no controller says which jobs would end", "repair Slurm first")
        elif jobs:
            shown = ", ".join(f"{job} ({user})" for job, user in jobs[:SHOWN_JOBS])
            more = f" and {len(jobs) - SHOWN_JOBS} more" if jobs[SHOWN_JOBS:] else ""
            advice = (
                "drain these nodes first, with `cluster node drain`"
                if stays
                else (f"run `scontrol update PartitionName={name} State=DRAIN`, and wait for its jobs")
            )
            yield Loss(path, f"{change}, which would end {count(len(jobs), 'job')}: {shown}{more}", advice)


PRECHECK = Precheck("slurm.existing", arguments, check, losses)
