"""Declare Slurm: controllers with accounting and a REST API, login nodes, and compute nodes."""

from collections.abc import Iterator

from cluster_cli.base.keys import hexadecimal_key
from cluster_cli.contract.declarations import RestartableUnit, SecretDeclaration, SystemAccount
from cluster_cli.contract.features import Cannot
from cluster_cli.contract.kernels import CONTAINERS, KernelNeed
from cluster_cli.contract.picture import Group, Layer, Line, Link, Reading, holder_line, node_line
from cluster_cli.contract.secret_names import SLURM_TOKEN_KEY, SLURM_USER
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.slurm.alerts import alerts
from cluster_cli.services.slurm.holdings import holdings
from cluster_cli.services.slurm.members import drills, members
from cluster_cli.services.slurm.network import NAME, SECTION, certificates, frontends, listeners
from cluster_cli.services.slurm.precheck import PRECHECK
from cluster_cli.services.slurm.rules import rules, software
from cluster_cli.services.slurm.status import STATUS
from cluster_cli.services.slurm.variables import compute_vars, controller_vars, node_vars
from cluster_cli.topology.model import Topology
from cluster_node.slurm.tools import DUMPS, MAIL_QUEUE, METRIC, METRICS_FILE

REPORTER, MUNGE_KEY = "cluster-slurm-metrics", "slurm_munge_key"
MAIL_TIMER = "cluster-slurm-mail.timer"
REST_TLS = "cluster-slurm-rest"
DAEMONS = ("slurmd", REST_TLS, "slurmrestd", "slurmctld", "slurmdbd")


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role that all nodes of Slurm have, and those of a controller and a compute node."""
    topology, slurm = cluster.topology, cluster.topology.slurm
    if not slurm or node not in slurm.nodes:
        return
    variables = node_vars(topology, slurm, node)
    reports = bool(variables["slurm_metrics_seconds"])
    yield Role(
        "slurm",
        variables,
        ("slurm", *(["slurm/mpi"] if node in slurm.user_nodes else [])),
        ("munge", *([REPORTER] if reports else [])),
        (METRICS_FILE,) if reports else (),
    )
    if node in slurm.controllers:
        yield Role(
            "slurm_controller",
            controller_vars(topology, slurm, node),
            ("slurm_controller", *(["slurm_controller/rest"] if slurm.rest else [])),
            (
                "slurmdbd",
                "slurmctld",
                *(["slurmrestd", REST_TLS] if slurm.rest else []),
                *([MAIL_TIMER] if slurm.mail else []),
            ),
        )
    if node in slurm.compute_nodes:
        variables = compute_vars(topology, slurm, node)
        driver = ("slurm_compute/nvidia",) if variables["slurm_compute_gpu_driver"] else ()
        yield Role("slurm_compute", variables, ("slurm_compute",), ("slurmd",), later_packages=driver)


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield that slurmd creates cgroups."""
    if topology.slurm:
        yield KernelNeed("Slurm", topology.slurm.compute_nodes, (CONTAINERS,), works_in_container=True)


def restartable_units(topology: Topology, node: str) -> Iterator[RestartableUnit]:
    """Yield the daemons. Running jobs survive their restart."""
    if slurm := topology.slurm:
        yield from map(RestartableUnit, ("slurmctld", "slurmdbd") if node in slurm.controllers else ())
        yield from map(RestartableUnit, ("slurmd",) if node in slurm.compute_nodes else ())


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the login nodes, the controllers and the partitions."""
    if not (slurm := topology.slurm):
        return
    lines = (
        node_line("slurmctld", f"{METRIC}_controller_up", slurm.controllers),
        holder_line("active", f"{METRIC}_controller_active", slurm.controllers),
        Line("jobs", (Reading(f"max by (state) ({METRIC}_jobs)", "<value> <state>"),)),
    )
    yield Group(SECTION, "Slurm · controllers", Layer.APPLICATIONS, slurm.controllers, "accounting", lines=lines)
    yield Link(SECTION, ("databases", slurm.accounting.database))
    yield Link(SECTION, ("shares", slurm.state))
    if slurm.login:
        yield Group((*SECTION, "login"), "Slurm · login", Layer.APPLICATIONS, slurm.login, "sbatch, srun")
    for name, partition in slurm.partitions.items():
        path = (*SECTION, "partitions", name)
        query = f'max by (node) ({METRIC}_node_takes_jobs{{node=~"{"|".join(partition.nodes)}"}})'
        line = Line("nodes", (Reading(query, "<node> takes jobs", cases={0: ("<node> gets no jobs", "bad")}),))
        yield Group(path, f"Slurm · partition {name}", Layer.DATA, partition.nodes, "slurmd, MPI", lines=(line,))
        yield Link(SECTION, path)


SLURM = Service(
    name=NAME,
    title="Set up Slurm",
    roles=("slurm", "slurm_controller", "slurm_compute"),
    on_node=on_node,
    rules=(rules,),
    software=software,
    kernels=kernels,
    members=members,
    frontends=frontends,
    listeners=listeners,
    certificates=certificates,
    secrets=(
        SecretDeclaration(
            MUNGE_KEY,
            "signs the messages between the nodes of Slurm",
            hexadecimal_key,
            lambda topology: [MUNGE_KEY] if topology.slurm else [],
            stages=(NAME,),
            why_not_rotatable="munge takes one key at a time, so running jobs would fail during the change",
            leak_hint="drain the compute nodes, change it in secrets.yml, and run `cluster up --full`",
        ),
        SecretDeclaration(
            SLURM_TOKEN_KEY,
            "signs the tokens of Slurm's REST API",
            hexadecimal_key,
            lambda topology: [SLURM_TOKEN_KEY] if topology.slurm and topology.slurm.rest else [],
            stages=(NAME,),
        ),
        SecretDeclaration(
            f"{SLURM_USER}.<account>",
            "changes the key of Slurm's tokens when the user <account> is removed",
            hexadecimal_key,
            lambda topology: [
                f"{SLURM_USER}.{user}"
                for user in (topology.slurm.users if topology.slurm and topology.slurm.rest else ())
            ],
            stages=(NAME,),
            why_not_rotatable="it opens nothing by itself",
            leak_hint=f"rotate {SLURM_TOKEN_KEY}",
        ),
    ),
    alerts=alerts,
    restartable_units=restartable_units,
    drills=drills,
    status=(STATUS,),
    picture=picture,
    precheck=PRECHECK,
    holdings=holdings,
    needs=("certificates", "database", "shares", "load_balancer", "keepalived"),
    accounts=lambda topology: [SystemAccount(name, NAME) for name in ("slurm", "munge") if topology.slurm],
    data_folders={str(DUMPS): "the dumps of Slurm's accounting", str(MAIL_QUEUE): "the unsent mail of jobs"},
    not_backed_up={
        str(DUMPS): "the accounting itself is in the backups of its database",
        str(MAIL_QUEUE): "it is sent within a minute",
    },
    stop_if_removed=(REPORTER, MAIL_TIMER, *DAEMONS, "munge"),
    applies_together=True,
    hooks={"bench": "slurm.bench:BENCH"},
    without_data=("slurm_compute",),
    not_in_twin={"mail servers": ("slurm.mail",)},
    dashboards="cluster_cli.services.slurm.dashboards",
    cannot={
        "backup": Cannot(
            "an old queue of Slurm would run its jobs again; accounting and homes are in other backups"
        )
    },
)
