"""Validation rules for web servers."""

from collections.abc import Iterator

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem


def one_web_engine_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes with two web server engines, or with nginx as both web server and load balancer."""
    engine_by_node = {
        node: (f"load balancer {name}", "nginx balancer")
        for name, balancer in topology.load_balancers.items()
        for node in balancer.nodes
        if balancer.engine == "nginx"
    }
    for name, web in topology.web.items():
        for i, node in enumerate(web.nodes):
            owner, kind = engine_by_node.setdefault(node, (f"web {name}", web.engine))
            if kind != web.engine and not (kind == "nginx balancer" and web.engine == "apache"):
                message = f"{node} cannot run {web.engine} for {name}: {owner} runs {kind} there"
                yield Problem(("web", name, "nodes", i), message, "use one engine per node, or other nodes")


def site_and_upstream_are_exclusive(topology: Topology) -> Iterator[Problem]:
    """Report web servers that set both `site` (a directory to serve) and `upstream` (an application to proxy)."""
    for name, web in topology.web.items():
        if web.site and web.upstream:
            message = "a web server cannot have both `site` and `upstream`"
            yield Problem(("web", name, "upstream"), message, "remove one of them")


RULES = (one_web_engine_per_node, site_and_upstream_are_exclusive)
