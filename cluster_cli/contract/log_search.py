"""What the log receivers and OpenSearch must agree on."""

from cluster_cli.topology.fields import DAY
from cluster_cli.topology.log_search import LogSearch
from cluster_cli.topology.model import Topology

RECEIVER_USER, RECEIVER_SECRET = "receiver", "log_search_receiver_password"


def log_search(topology: Topology) -> LogSearch | None:
    """Return the section `logs.search`, if there is one."""
    return topology.logs.search if topology.logs else None


def search_nodes(topology: Topology) -> tuple[str, ...]:
    """Return the nodes that run OpenSearch."""
    return search.nodes if (search := log_search(topology)) else ()


def keep_days(topology: Topology) -> int:
    """Return for how many days records stay in the index."""
    assert topology.logs
    assert topology.logs.search
    return -(-(topology.logs.search.keep or topology.logs.keep) // DAY)
