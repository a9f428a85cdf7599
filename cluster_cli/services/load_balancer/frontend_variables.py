"""Variables of frontends for roles haproxy and nginx."""

from collections.abc import Sequence
from typing import Any

from cluster_cli.contract.certificate_files import folder
from cluster_cli.services.load_balancer.certificates import certificate_names, named_certificates
from cluster_cli.services.load_balancer.routing import hosts
from cluster_cli.services.load_balancer.tls_rules import answers_acme
from cluster_cli.topology.fields import IPAddress, host_port, milliseconds
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer

HTTPS_PORT = 443  # HSTS is useful only on this port


def frontend_vars(
    owner: str, balancer: LoadBalancer, name: str, addresses: Sequence[IPAddress | str]
) -> dict[str, Any]:
    """Return a frontend for the role. `owner` is the name of its load balancer."""
    frontend = balancer.frontends[name]
    needed = named_certificates(owner, name, frontend) if balancer.engine == "nginx" else {}
    found: dict[str, Any] = {
        "name": name,
        "mode": frontend.mode,
        "binds": [host_port(address, frontend.bind) for address in addresses],
        "backend": frontend.backend,
        "hosts": hosts(frontend, needed),
        "limit": limit(frontend),
        "accept_proxy": frontend.accept_proxy,
        "config": frontend.config,
    }
    return {key: value for key, value in found.items() if value} | tls_vars(owner, balancer, name, frontend)


def limit(frontend: Frontend) -> dict[str, int]:
    """Return the maximum rate of requests of a client; empty if there is none."""
    if frontend.limit is None:
        return {}
    requests, _, period = frontend.limit.partition("/")
    written = period if period[0].isdigit() else f"1{period}"  # 20/s is 20/1s
    return {"requests": int(requests), "period_ms": milliseconds(written) or 0}


def tls_vars(owner: str, balancer: LoadBalancer, name: str, frontend: Frontend) -> dict[str, Any]:
    """Return the TLS settings of a frontend, or the port of its redirect."""
    if frontend.tls is None:
        sent = {"redirect_port": balancer.frontends[frontend.redirect].bind} if frontend.redirect else {}
        return sent | ({"acme": True} if is_asked_by_acme(balancer, frontend) else {})
    sent_here = any(other.redirect == name for other in balancer.frontends.values())
    first, *more = (folder(each) for each in certificate_names(owner, name, frontend))
    return {
        "tls": {
            "certificate": first,
            **({"certificates": more} if more else {}),
            "minimum": frontend.tls.minimum,
            "hsts": sent_here and frontend.bind == HTTPS_PORT,
        }
    }


def is_asked_by_acme(balancer: LoadBalancer, frontend: Frontend) -> bool:
    """Return whether a frontend answers ACME challenges for a certificate of this load balancer."""
    secure = [front for front in balancer.frontends.values() if uses_acme(front)]
    return any(answers_acme(frontend, front) for front in secure)


def uses_acme(frontend: Frontend) -> bool:
    """Return whether a frontend has a certificate from ACME."""
    return frontend.tls is not None and any(each.acme for each in frontend.tls.all_certificates)
