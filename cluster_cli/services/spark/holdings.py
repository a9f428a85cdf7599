"""Declare where Spark keeps its jobs and their history."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.services.spark.network import NAME
from cluster_cli.services.spark.properties import event_folder
from cluster_cli.topology.fields import duration_as_written
from cluster_cli.topology.model import Topology

WAIT = "wait until no job runs"


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield Spark itself."""
    if not (spark := topology.spark):
        return
    keep = spark.history.keep
    yield Holding(
        NAME,
        "its running jobs end, and their history is no longer served",
        (
            Locator("masters", spark.masters, "running jobs lose their master", "overlap", advice=WAIT),
            Locator("coordination", spark.coordination or "none", "the masters forget running jobs", advice=WAIT),
            Locator("version", spark.version, "running jobs fail", advice=WAIT),
            Locator(
                "uid",
                spark.uid,
                "the servers can no longer use their files and the event logs",
                advice="stop the servers, and change the owner and group of those files",
            ),
            Locator(
                "history.directory",
                event_folder(spark),
                "the history of past jobs stays in the old directory",
                advice="copy the event logs first",
            ),
            Locator(
                "history.keep", keep, "older event logs are deleted", "larger", shown=duration_as_written(keep)
            ),
        ),
    )
