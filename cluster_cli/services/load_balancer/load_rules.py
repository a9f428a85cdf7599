"""Validate backends whose weights follow the load."""

from collections.abc import Iterator
from math import ceil

from cluster_cli.services.load_balancer.backend_variables import configured_weight, weight_scale
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.walks import backends

WEIGHTED_SCHEDULERS = (None, "wrr", "wlc", "sed", "nq")


def conflicts(engine: str, backend: Backend) -> Iterator[tuple[str, str]]:
    """Yield (problem, hint) for each setting with which weights cannot follow the load."""
    if engine == "nginx":
        yield "engine nginx cannot change weights while it runs", "use `balance: leastconn`, or `engine: haproxy`"
    if backend.one_at_a_time:
        yield "weights have no effect with `one_at_a_time`", "remove one of them"
    if backend.balance == "source":
        yield "with `balance: source`, each new weight would move clients", "use `sticky: source` instead"
    if backend.scheduler not in WEIGHTED_SCHEDULERS:
        yield f"the scheduler {backend.scheduler} does not share the traffic by weight", "use `wrr` or `wlc`"
    for name in (name for name, server in backend.servers.items() if not server.node):
        yield f"server {name} is outside the cluster, so its load is unknown", "use `balance: leastconn` instead"


def weights_can_follow_load(topology: Topology) -> Iterator[Problem]:
    """Report `follow_load` where it would have no effect, or would take all traffic from a server."""
    for path, balancer, backend in backends(topology):
        if not backend.follow_load:
            continue
        field = (*path, "follow_load")
        yield from (Problem(field, message, hint) for message, hint in conflicts(balancer.engine, backend))
        if all(server.node in topology.nodes for server in backend.all_servers.values()):
            weights = [configured_weight(topology, server) for server in backend.all_servers.values()]
            needed = ceil(100 / (min(filter(None, weights), default=100) * weight_scale(topology, backend)))
            if backend.follow_load.min_percent < needed:
                message = "the weights differ so much that the smallest could fall to 0"
                yield Problem(field, message, "use more similar weights, or raise `min_percent`")
