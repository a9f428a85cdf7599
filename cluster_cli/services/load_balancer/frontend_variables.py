"""Build the frontend variables of roles haproxy and nginx."""

from collections.abc import Sequence
from typing import Any

from cluster_cli.contract.acme import account_secret
from cluster_cli.contract.certificate_files import folder
from cluster_cli.services.load_balancer.certificates import certificate_names, certificates_by_host
from cluster_cli.services.load_balancer.routing import host_entries
from cluster_cli.services.load_balancer.tls_rules import can_serve_acme_for
from cluster_cli.topology.fields import IPAddress, host_port, milliseconds
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

HTTPS_PORT = 443  # the HSTS header is sent only on this port, because it is useless on others


def frontend_vars(
    topology: Topology, owner: str, name: str, addresses: Sequence[IPAddress | str]
) -> dict[str, Any]:
    """Return the role variables of a frontend. `owner` is the name of its load balancer."""
    balancer = topology.load_balancers[owner]
    frontend = balancer.frontends[name]
    host_certificates = certificates_by_host(owner, name, frontend) if balancer.engine == "nginx" else {}
    variables: dict[str, Any] = {
        "name": name,
        "mode": frontend.mode,
        "binds": [host_port(address, frontend.bind) for address in addresses],
        "backend": frontend.backend,
        "hosts": host_entries(frontend, host_certificates),
        "limit": rate_limit(frontend),
        "accept_proxy": frontend.accept_proxy,
        "config": frontend.config,
    }
    variables = {key: value for key, value in variables.items() if value}
    headers = {} if frontend.forwarded_headers else {"forwarded_headers": False}
    tls = tls_vars(owner, balancer, name, frontend)
    account = {"acme_account": account_secret(topology, owner)} if "acme" in tls else {}
    return variables | headers | tls | account


def rate_limit(frontend: Frontend) -> dict[str, int]:
    """Return the maximum request rate per client; empty if the frontend has no limit."""
    if frontend.limit is None:
        return {}
    requests, _, period = frontend.limit.partition("/")
    duration = period if period[0].isdigit() else f"1{period}"  # 20/s is 20/1s
    return {"requests": int(requests), "period_ms": milliseconds(duration) or 0}


def tls_vars(owner: str, balancer: LoadBalancer, name: str, frontend: Frontend) -> dict[str, Any]:
    """Return a frontend's TLS settings. For a frontend without TLS, return its redirect and ACME settings."""
    if frontend.tls is None:
        redirect = {"redirect_port": balancer.frontends[frontend.redirect].bind} if frontend.redirect else {}
        return redirect | ({"acme": True} if serves_acme_challenges(balancer, frontend) else {})
    is_redirect_target = any(other.redirect == name for other in balancer.frontends.values())
    first, *additional = (folder(certificate) for certificate in certificate_names(owner, name, frontend))
    return {
        "tls": {
            "certificate": first,
            **({"certificates": additional} if additional else {}),
            "minimum": frontend.tls.minimum,
            "hsts": is_redirect_target and frontend.bind == HTTPS_PORT,
        }
    }


def serves_acme_challenges(balancer: LoadBalancer, frontend: Frontend) -> bool:
    """Return whether a frontend answers ACME challenges for a certificate of this load balancer."""
    acme_frontends = [other for other in balancer.frontends.values() if uses_acme(other)]
    return any(can_serve_acme_for(frontend, other) for other in acme_frontends)


def uses_acme(frontend: Frontend) -> bool:
    """Return whether a frontend has a certificate from ACME."""
    return frontend.tls is not None and any(certificate.acme for certificate in frontend.tls.all_certificates)
