"""Select the drills that a request names, check that they may run, and run them."""

from collections.abc import Sequence
from dataclasses import dataclass
from random import Random, SystemRandom

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.drills import catalogue
from cluster_cli.operations.drills.alerts import min_detectable_seconds
from cluster_cli.operations.drills.cause import Settings
from cluster_cli.operations.drills.consent import (
    confirm_drills,
    refuse_unfit_client_node,
    refuse_unhealthy,
    refuse_unrunnable,
)
from cluster_cli.operations.drills.limits import DEFAULT_SECONDS, MAX_SECONDS, USUAL_MAX_SECONDS
from cluster_cli.operations.drills.series import HTML_FILE, run_all
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.outcome import Measured
from cluster_cli.runs.run import record_run
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology

SEED_LIMIT = 1_000_000


@dataclass(frozen=True)
class DrillRequest:
    """The request to run the drills in `names`, all drills (`everything`), or a `number` of random drills.

    Attributes:
        seconds: The duration of each fault; None for a duration that suits the drills.
        node: The node that gets the faults.
        clients_on: The node that runs the test clients, instead of this machine.
    """

    names: Sequence[str] = ()
    everything: bool = False
    number: int | None = None
    seed: int | None = None
    seconds: int | None = None
    node: str | None = None
    clients_on: str | None = None
    force: bool = False
    yes: bool = False


def available_drills(workspace: Workspace, request: DrillRequest) -> Sequence[catalogue.Drill]:
    """Return the drills of the cluster, or those of the requested node."""
    drills = catalogue.list_drills(workspace.topology)
    if request.node:
        return catalogue.drills_on_node(drills, workspace.host(request.node).name, request.names)
    return drills


def default_seconds(topology: Topology, drills: Sequence[catalogue.Drill]) -> int:
    """Return how long faults must last for the objectives, the monitoring and each takeover to show."""
    needed = [DEFAULT_SECONDS, topology.slo.outage // SECOND]
    for drill in drills:
        takeover = DEFAULT_SECONDS + drill.target.takeover_seconds
        needed += [takeover, drill.fault.seconds, min_detectable_seconds(topology, drill.fault)]
    return min(USUAL_MAX_SECONDS, max(needed))


def longer_faults(topology: Topology, drills: Sequence[catalogue.Drill]) -> dict[str, int]:
    """Return the duration of each fault that exceeds the usual maximum, by the drill's name.

    A service that waits for a silent node gets all the time that `slo.outage` allows. If the control machine
    fails meanwhile, the fault thus causes no longer outage than the topology accepts.
    """
    seconds = min(MAX_SECONDS, topology.slo.outage // SECOND)
    waiting = (drill for drill in drills if drill.survivable and drill.target.takeover_seconds)
    return {drill.name: seconds for drill in waiting if seconds > USUAL_MAX_SECONDS}


def run_drills(workspace: Workspace, request: DrillRequest) -> Measured:
    """Run the requested drills, after the user has confirmed them if that is needed."""
    all_drills = available_drills(workspace, request)
    if bool(request.names) + request.everything + bool(request.number) > 1:
        message = "use only one of DRILL, --all and --random"
        raise ClusterError(message, hint="keep one of them, and remove the others", code=Exit.USAGE)
    host = workspace.host(request.clients_on) if request.clients_on else None
    if host:
        refuse_unfit_client_node(workspace.topology, host.name)
    seed = SystemRandom().randrange(SEED_LIMIT) if request.seed is None else request.seed
    for service, gap in cluster_of(workspace.topology).gaps("drills").items():
        if service in {name.partition("/")[0] for name in request.names}:
            raise ClusterError(gap.reason, why=gap.hint, hint="see all drills: cluster drill", code=Exit.USAGE)
    selected = catalogue.select_drills(all_drills, request.names, request.number, seed)
    refuse_unrunnable(selected, force=request.force)
    needs_health = any(drill.fault.needs_health for drill in selected)
    duration = request.seconds or default_seconds(workspace.topology, selected)
    longer = {} if request.seconds else longer_faults(workspace.topology, selected)
    settings = Settings(duration, Random(seed), host, request.node, longer)
    if needs_health or not request.force:
        refuse_unhealthy(workspace, can_force=not needs_health)
    confirm_drills(workspace, selected, max([duration, *longer.values()]), force=request.force, yes=request.yes)
    stages = [drill.name for drill in selected]
    description = stages[0] if len(stages) == 1 else f"{len(stages)} drills"
    arguments = {"drill": description, "seed": seed, "seconds": duration}
    with record_run(workspace, "drill", stages, arguments=arguments) as run:
        document = run_all(run, selected, settings, seed=seed, force=request.force)
    return Measured(int(run.code), document, str(run.folder.path / HTML_FILE))
