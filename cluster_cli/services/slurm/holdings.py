"""Declare where the topology locates Slurm's queue, accounting and homes."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.services.slurm.network import NAME
from cluster_cli.topology.model import Topology


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield Slurm itself. Partitions hold nothing but jobs, which the precheck names."""
    if not (slurm := topology.slurm):
        return
    accounting = slurm.accounting
    schema = topology.databases[accounting.database].accounts[accounting.account].schemas[0]
    yield Holding(
        NAME,
        "all jobs end, and the queue is no longer served",
        (
            Locator(
                "state",
                slurm.state,
                "the queue stays on the old share, and all jobs end unless it was copied",
                advice="stop slurmctld on both controllers, and copy the directory slurm-state to the new share",
            ),
            Locator(
                "home",
                slurm.home or "/home",
                "the users' files stay in their old homes",
                advice="copy the homes first",
            ),
            Locator(
                "accounting",
                f"{accounting.database}/{schema}",
                "the records of jobs, and the accounts and limits of sacctmgr, stay in the old schema",
                advice="stop slurmdbd on both controllers, and copy the schema first",
            ),
        ),
    )
