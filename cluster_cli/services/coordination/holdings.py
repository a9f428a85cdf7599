"""Declare the fields that name, locate or limit the keys of coordination services."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology

KEEP_PREFIXES = "keep the old prefixes beside the new ones"


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield each service and its accounts."""
    for name, service in topology.coordination.items():
        path = f"coordination.{name}"
        yield Holding(path, "its keys are set aside, and its locks end", tuple(locators(service)))
        # In ZooKeeper, each key has an ACL that names its account.
        removal = "no other account can use the keys that it protected" if service.engine == "zookeeper" else ""
        for account, row in service.accounts.items():
            effect = "the account no longer sees some of its keys"
            prefixes = Locator("prefixes", row.prefixes, effect, "superset", advice=KEEP_PREFIXES)
            yield Holding(f"{path}.accounts.{account}", removal, (prefixes,))


def locators(service: Coordination) -> Iterator[Locator]:
    """Yield the fields that locate or limit the keys of a service."""
    yield Locator("engine", service.engine, "the service starts empty")
    advice = "keep one of the old members until the new ones have the data"
    yield Locator("nodes", service.nodes, "the service starts empty", "overlap", advice=advice)
    if service.engine == "etcd":
        yield Locator("port", service.port, "the members no longer find each other", refused=True)
        effect = "writes fail if the data is larger"
        yield Locator("quota", mebibytes(service.quota), effect, "larger", shown=service.quota)
    else:
        effect = "the servers fail if the data needs more than half of it"
        yield Locator("memory", mebibytes(service.memory), effect, "larger", shown=service.memory)
        effect = "clients without a password no longer see some of their keys"
        yield Locator("open_prefixes", service.open_prefixes, effect, "superset", advice=KEEP_PREFIXES)
