"""Declare where the topology locates the files of HDFS and the jobs of YARN."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.services.hadoop.network import NAME
from cluster_cli.services.hadoop.properties import FOR_YARN
from cluster_cli.topology.hadoop import Hadoop
from cluster_cli.topology.model import Topology

SCHEDULER, ONE_AT_A_TIME = "yarn.scheduler.capacity.", "exchange one node at a time"


def queues(hadoop: Hadoop) -> tuple[str, ...]:
    """Return the paths of YARN's queues, such as "root.default"."""
    lists = {
        key.removeprefix(SCHEDULER).removesuffix(".queues"): str(names).replace(",", " ").split()
        for key, names in (FOR_YARN | dict(hadoop.settings)).items()
        if key.startswith(SCHEDULER) and key.endswith(".queues")
    }
    return tuple(sorted(f"{parent}.{name}" for parent, names in lists.items() for name in names))


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield HDFS and YARN. `directories` needs no locator, because `up` moves the blocks."""
    if not (hadoop := topology.hadoop):
        return
    metadata, jobs = "no node has the metadata of HDFS", "wait until they have ended"
    locators = [
        Locator("namenodes", hadoop.namenodes, metadata, "overlap", advice=ONE_AT_A_TIME),
        Locator("journalnodes", hadoop.journalnodes, metadata, "overlap", advice=ONE_AT_A_TIME),
        Locator(
            "datanodes",
            hadoop.datanodes,
            "all files lose their content",
            "overlap",
            advice="add the new nodes, and then use `cluster node remove`",
        ),
    ]
    if hadoop.yarn:
        locators += [
            Locator("coordination", hadoop.coordination, "YARN forgets its running jobs", advice=jobs),
            Locator("settings", queues(hadoop), "the jobs in a removed queue end", "superset", advice=jobs),
        ]
        yield Holding(f"{NAME}.yarn", "its running jobs end")
    yield Holding(NAME, "the files of HDFS are no longer served", tuple(locators))
