"""Look at and maintain this node of Slurm. Usage: slurm STEP.

status          print the state of this node and of the cluster
metrics         write the file for the node exporter
answers         fail unless this node's slurmctld answers
dump            dump the accounting database if slurmdbd is about to convert it
wait            wait until this controller can take control back
keep NODE...    delete all other compute nodes from the controller, and cancel the jobs of former users
register        give the controller this node's hardware and partitions, and then do as `health` does
health          drain this node if it is sick, and return it if it is well
jobs            print the jobs for which a drain of this node waits
mail ARGS...    queue the mail of a job, with the arguments of mail(1)
send-mail       send the queued mail
hpl SIZE        run HPL on this node
link NODE       measure MPI between this node and another
"""

from collections.abc import Callable

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.slurm import bench, conversion, handover, health, mail, registration, status, users
from cluster_node.slurm.tools import COMPUTE_SETTINGS, SETTINGS, Row


def answers() -> None:
    """Raise RefusedError unless this node's controller answers."""
    settings = read_json(SETTINGS)
    if settings["node"] not in status.answering_controllers(settings):
        raise RefusedError("slurmctld does not answer")


def register() -> Row:
    """Update the controller's record of this node, and return the changes."""
    settings = read_json(COMPUTE_SETTINGS)
    report = registration.update(settings)
    return {**report, "actions": [*report["actions"], *health.settle(settings)]}


def main() -> None:
    """Execute the step that the command line names."""
    steps: dict[str, Callable[..., object]] = {
        "status": lambda: status.describe(read_json(SETTINGS)),
        "metrics": lambda: status.write_metrics(read_json(SETTINGS)),
        "answers": answers,
        "dump": conversion.dump_if_due,
        "wait": handover.wait_for_accounting,
        "keep": lambda *nodes: [*users.cancel_jobs(), *registration.remove_others(nodes)],
        "register": register,
        "health": lambda: health.settle(read_json(COMPUTE_SETTINGS)),
        "jobs": lambda: registration.waiting_for(read_json(SETTINGS)["node"]),
        "mail": mail.queue,
        "send-mail": mail.send,
        "hpl": lambda size: bench.hpl(read_json(COMPUTE_SETTINGS), size),
        "link": lambda other: bench.link(read_json(COMPUTE_SETTINGS), other),
    }
    run_step(__doc__, steps)
