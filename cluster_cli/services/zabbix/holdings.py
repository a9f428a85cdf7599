"""Declare which fields locate the history and the configuration of the cluster's own Zabbix."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.topology.model import Topology


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the servers' schema. It is the first one of their account, so an edit of that can change it too."""
    if not topology.zabbix or not (server := topology.zabbix.server):
        return
    schema = topology.databases[server.database].accounts[server.account].schemas[0]
    place = Locator(
        "database",
        f"{server.database}.{schema}",
        "Zabbix starts without its history and its configuration",
        advice="load a dump of the old schema into the new one first",
    )
    yield Holding("zabbix.server", "Zabbix's history and configuration are no longer served", (place,))
