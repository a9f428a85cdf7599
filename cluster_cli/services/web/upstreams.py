"""Decide how a web server verifies the certificate of its application."""

from collections.abc import Iterator

from cluster_cli.base.addresses import is_address
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import names_by_address
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.servers import ClusterTls, ServerTls
from cluster_cli.topology.sources import host_and_port, is_loopback
from cluster_cli.topology.web import Web


def upstream_tls(topology: Topology, web: Web) -> ServerTls | None:
    """Return what the application's certificate must satisfy; None if it is not verified."""
    host, chosen = host_and_port(web.upstream or "")[0], web.upstream_tls or ServerTls()
    is_local = is_loopback(host) and not web.upstream_tls
    if not (web.upstream or "").startswith("https://") or is_local or not chosen.verify:
        return None
    name = chosen.name or host
    if not chosen.authority and any(name in names for names in names_by_address(topology).values()):
        return ClusterTls(name=name)
    return chosen.model_copy(update={"name": name})


def upstreams_can_be_verified(topology: Topology) -> Iterator[Problem]:
    """Report settings with which the web server could not check the certificate's name."""
    for name, web in topology.web.items():
        path, tls = ("web", name, "upstream_tls"), upstream_tls(topology, web)
        if web.upstream_tls and not (web.upstream or "").startswith("https://"):
            yield Problem(path, "the site has no `upstream` with https://", "remove it")
        elif tls and is_address(tls.name or ""):
            hint = "use its host name in the URL, or set `upstream_tls: {name: HOST}` or `{verify: false}`"
            yield Problem(
                ("web", name, "upstream"), f"{web.engine} cannot check an address in a certificate", hint
            )
        elif tls and web.engine == "apache" and tls.name != host_and_port(web.upstream or "")[0]:
            yield Problem((*path, "name"), "Apache checks only the name in the URL", "use that name in `upstream`")
