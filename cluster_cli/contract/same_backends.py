"""Helpers for alerts that must tell apart backends with the same name in different load balancers."""

from collections import Counter

from cluster_cli.topology.model import Topology


def add_balancer_label(topology: Topology, vector: str) -> str:
    """Return PromQL that adds the label `balancer` to each series of `vector`, based on the series' node."""
    for name, balancer in topology.load_balancers.items():
        vector = f'label_replace({vector}, "balancer", "{name}", "instance", "{"|".join(balancer.nodes)}")'
    return vector


def has_ambiguous_names(topology: Topology) -> bool:
    """Return whether two load balancers have a backend with the same name."""
    name_counts = Counter(name for balancer in topology.load_balancers.values() for name in balancer.backends)
    return any(count > 1 for count in name_counts.values())


def backend_phrase(topology: Topology) -> str:
    """Return the phrase for a backend in alert summaries. It names the load balancer if names are ambiguous."""
    return "backend <proxy> of <balancer>" if has_ambiguous_names(topology) else "backend <proxy>"
