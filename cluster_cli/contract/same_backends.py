"""Helpers for alerts that must tell apart backends with the same name in different load balancers."""

from collections import Counter

from cluster_cli.topology.model import Topology


def of_balancer(topology: Topology, vector: str) -> str:
    """Return PromQL that adds the label `balancer` to each series of `vector`, based on the series' node."""
    for name, balancer in topology.load_balancers.items():
        vector = f'label_replace({vector}, "balancer", "{name}", "instance", "{"|".join(balancer.nodes)}")'
    return vector


def share_names(topology: Topology) -> bool:
    """Return whether two load balancers have a backend with the same name."""
    names = Counter(name for balancer in topology.load_balancers.values() for name in balancer.backends)
    return any(number > 1 for number in names.values())


def backend_words(topology: Topology) -> str:
    """Return how the summary of an alert names a backend: with its load balancer if the name is ambiguous."""
    return "backend <proxy> of <balancer>" if share_names(topology) else "backend <proxy>"
