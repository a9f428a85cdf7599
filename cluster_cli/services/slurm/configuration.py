"""Build the lines of slurm.conf and of Open MPI's settings."""

from collections.abc import Iterator, Mapping

from cluster_cli.services.slurm.network import JOB_PORTS, SRUN_PORTS
from cluster_cli.topology.addresses import address_texts, traffic_subnet
from cluster_cli.topology.fields import MINUTE, SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import short_names
from cluster_cli.topology.slurm import STATE_FOLDER, Slurm
from cluster_node.slurm.tools import FEATURE_PREFIX, HEALTH_PROGRAM, MAIL_PROGRAM, TOKEN_KEY

MAX_NODES = 4096
# The user's lines cannot have these keys. A value is the field that sets the key.
RESERVED = {
    **dict.fromkeys(("clustername", "slurmuser", "authtype", "selecttype", "nodename", "srunportrange"), ""),
    **dict.fromkeys(("slurmctldport", "slurmdport", "slurmdspooldir", "authaltparameters"), ""),
    **{f"accountingstorage{key}": "accounting" for key in ("type", "host", "backuphost", "port")},
    "slurmctldhost": "controllers",
    "statesavelocation": "state",
    "partitionname": "partitions",
    "healthcheckprogram": "health_checks",
    "healthcheckinterval": "health_interval",
    "slurmctldtimeout": "takeover_after",
    "slurmdtimeout": "node_timeout",
}


def key_of(line: str) -> str:
    """Return the key of a line in lower case; empty for a comment.

    >>> key_of(" DefMemPerCPU = 100"), key_of("# a=b")
    ('defmempercpu', '')
    """
    return line.partition("#")[0].partition("=")[0].strip().lower()


def with_own_lines(settings: Mapping[str, object], own: str | None) -> list[str]:
    """Return the settings as lines, followed by the user's lines, which replace those with the same key."""
    lines = (own or "").splitlines()
    keys = set(map(key_of, lines))
    return [*(f"{key}={value}" for key, value in settings.items() if key.lower() not in keys), *lines]


def own_keys(slurm: Slurm) -> set[str]:
    """Return the keys of the user's lines for slurm.conf."""
    return set(map(key_of, (slurm.config or "").splitlines()))


def refuses_mail(slurm: Slurm) -> bool:
    """Return whether nothing can send the mail of jobs."""
    return not slurm.mail and "mailprog" not in own_keys(slurm)


def share_path(topology: Topology, share: str) -> str:
    """Return where a share is mounted."""
    mount = topology.shares[share].mount
    assert mount
    return mount.path


def state_folder(topology: Topology, slurm: Slurm) -> str:
    """Return the directory with the controllers' state."""
    return f"{share_path(topology, slurm.state)}/{STATE_FOLDER}"


def host_name(topology: Topology, node: str) -> str:
    """Return the name by which slurmctld and slurmdbd recognise their machine."""
    return short_names(topology).get(node, node)


def settings(topology: Topology, slurm: Slurm) -> dict[str, object]:
    """Return the settings of slurm.conf whose key appears once."""
    addresses = [address_texts(topology, "cluster")[node] for node in slurm.controllers]
    return {
        "ClusterName": topology.name.replace("-", "_"),  # it becomes a part of the names of tables
        "SlurmUser": "slurm",
        "StateSaveLocation": state_folder(topology, slurm),
        "SlurmdSpoolDir": "/var/lib/slurm/slurmd",
        "SlurmctldPidFile": "/run/slurmctld/slurmctld.pid",
        "SlurmctldTimeout": slurm.takeover_after // SECOND,
        "SlurmdTimeout": slurm.node_timeout // SECOND,
        "SrunPortRange": f"{SRUN_PORTS[0]}-{SRUN_PORTS[-1]}",
        "MaxNodeCount": MAX_NODES,
        "ReturnToService": 2,
        "SelectType": "select/cons_tres",
        "SelectTypeParameters": "CR_Core_Memory",
        "DefMemPerCPU": 512,  # otherwise a job that names no memory takes all of a node's
        "ProctrackType": "proctrack/cgroup",
        "TaskPlugin": "task/cgroup,task/affinity",
        "JobAcctGatherType": "jobacct_gather/cgroup",
        "MpiDefault": "pmix",
        "GresTypes": "gpu",
        "MailProg": MAIL_PROGRAM,
        **({"JobSubmitPlugins": "lua"} if refuses_mail(slurm) else {}),
        "HealthCheckProgram": HEALTH_PROGRAM,
        "HealthCheckInterval": slurm.health_interval // SECOND,
        "AccountingStorageType": "accounting_storage/slurmdbd",
        **dict(zip(("AccountingStorageHost", "AccountingStorageBackupHost"), addresses, strict=False)),
        "AccountingStorageTRES": "gres/gpu",
        **({"AuthAltTypes": "auth/jwt", "AuthAltParameters": f"jwt_key={TOKEN_KEY}"} if slurm.rest else {}),
    }


def slurm_lines(topology: Topology, slurm: Slurm) -> Iterator[str]:
    """Yield slurm.conf. It lists no compute nodes: they register themselves, with a feature for each partition."""
    for node in slurm.controllers:
        yield f"SlurmctldHost={host_name(topology, node)}({address_texts(topology, 'cluster')[node]})"
    yield from with_own_lines(settings(topology, slurm), slurm.config)
    for index, (name, partition) in enumerate(slurm.partitions.items()):
        feature, minutes = (
            FEATURE_PREFIX + name,
            partition.max_time // MINUTE if partition.max_time else "INFINITE",
        )
        yield f"NodeSet={feature} Feature={feature}"
        line = f"PartitionName={name} Nodes={feature} Default={'NO' if index else 'YES'} MaxTime={minutes}"
        yield f"{line} {partition.options or ''}".strip()


def mpi_lines(topology: Topology, slurm: Slurm) -> list[str]:
    """Return Open MPI's settings: shared memory within a node, and TCP on the topology's network between them."""
    subnet = traffic_subnet(topology, "compute")
    values = {
        "pml": "ob1",
        "btl": "self,sm,tcp",
        **({"btl_tcp_if_include": subnet} if subnet else {}),
        "btl_tcp_port_min_v4": JOB_PORTS[0].start,
        "btl_tcp_port_range_v4": len(JOB_PORTS[0]),
        # The nodes of a lab share their processors, so a rank that waits must not keep one busy.
        **({"mpi_yield_when_idle": 1} if topology.traits.builds_images else {}),
    }
    return with_own_lines(values, slurm.mpi_config)
