"""Validation rules for web servers."""

from collections.abc import Iterator

from cluster_cli.services.web.upstreams import upstreams_can_be_verified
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


def files_have_one_source(topology: Topology) -> Iterator[Problem]:
    """Report `root` beside `site` or `upstream`, `php` beside `upstream`, and `php` without files."""
    for name, web in topology.web.items():
        for field, other in (("root", "site"), ("root", "upstream"), ("php", "upstream")):
            if getattr(web, field) and getattr(web, other):
                message = f"a web server cannot have both `{other}` and `{field}`"
                yield Problem(("web", name, field), message, "remove one of them")
        if web.php and not (web.site or web.root or web.upstream):
            hint = "set `site` to a directory on this machine, or `root` to one on the nodes"
            yield Problem(("web", name, "php"), "the site has no scripts", hint)


def php_fallback_may_run(topology: Topology) -> Iterator[Problem]:
    """Report a fallback script that `scripts` does not list."""
    for name, web in topology.web.items():
        if (php := web.php) and php.scripts and php.fallback and php.fallback not in php.scripts:
            message = f"`scripts` lacks the fallback {php.fallback}"
            yield Problem(("web", name, "php", "scripts"), message, "add it, or set `fallback`")


def servers_can_be_scaled(topology: Topology) -> Iterator[Problem]:
    """Report bounds for the number of servers that `cluster tune` could not use."""
    for name, web in topology.web.items():
        path = ("web", name, "scale")
        if web.scale and web.scale.min > web.scale.max:
            yield Problem(path, f"`min` is {web.scale.min}, but `max` is only {web.scale.max}", "swap them")
        if web.scale and not topology.traits.creates_nodes:
            message = f"the provider {topology.provider} cannot create machines"
            yield Problem(path, message, "remove it; `cluster tune` still tells you when to add a server")
        if web.scale and not topology.monitoring:
            yield Problem(path, "the load is unknown without the section `monitoring`", "add it")


RULES = (
    one_web_engine_per_node,
    site_and_upstream_are_exclusive,
    files_have_one_source,
    php_fallback_may_run,
    servers_can_be_scaled,
    upstreams_can_be_verified,
)
