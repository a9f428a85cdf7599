"""Validate the TLS settings of frontends: certificates, redirects and ACME."""

from collections.abc import Iterator

from cluster_cli.base.addresses import is_address
from cluster_cli.topology.frontends import Frontend, ServerCertificate
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.walks import frontends, server_certificates

ACME_PORT = 80  # port of HTTP-01 challenges (RFC 8555 section 8.3)


def frontends_have_backend_or_redirect(topology: Topology) -> Iterator[Problem]:
    """Report frontends that do not have exactly one of `backend` and `redirect`."""
    for path, _, frontend in frontends(topology):
        if frontend.backend is None and frontend.redirect is None:
            yield Problem(path, "has no backend", "add `backend`, or `redirect` to a frontend with tls")
        elif frontend.backend and frontend.redirect:
            message = "a frontend cannot have both a backend and a redirect"
            hint = "use `routes: [{paths: [/healthz], backend: ...}]` for requests that are not redirected"
            yield Problem((*path, "redirect"), message, hint)


def redirects_lead_to_tls(topology: Topology) -> Iterator[Problem]:
    """Report redirects that do not lead from HTTP to a frontend with TLS."""
    for path, balancer, frontend in frontends(topology):
        if frontend.redirect is None:
            continue
        field_path, target = (*path, "redirect"), balancer.frontends.get(frontend.redirect)
        if target is None:
            hint = did_you_mean(frontend.redirect, balancer.frontends)
            yield Problem(
                field_path, f'there is no frontend "{frontend.redirect}"', hint or "name a frontend that has `tls`"
            )
        elif target.tls is None or target.mode != "http":
            message = f"{frontend.redirect} does not serve HTTPS"
            yield Problem(field_path, message, f"add `tls: {{}}` to {frontend.redirect}, and use mode http")
        elif frontend.tls or frontend.mode != "http":
            yield Problem(field_path, "only plain HTTP can be redirected", "remove `tls`, and use mode http")


def certificate_files_are_complete(topology: Topology) -> Iterator[Problem]:
    """Report certificates that set only one of `certificate` and `key`, or that combine these two with `acme`."""
    for path, _, _, certificate in server_certificates(topology):
        files = (certificate.certificate, certificate.key)
        if bool(files[0]) != bool(files[1]):
            missing = "key" if files[0] else "certificate"
            yield Problem(path, f"has no {missing}", f"add `{missing}`, or omit both")
        elif all(files) and certificate.acme:
            message = "you cannot both provide your own certificate and request one from ACME"
            yield Problem((*path, "acme"), message, "remove `acme`, or remove `certificate` and `key`")


def acme_can_be_used(topology: Topology) -> Iterator[Problem]:
    """Report certificates that cannot be obtained with ACME.

    ACME needs a configured ACME service, public host names, and a frontend that serves plain HTTP on port 80.
    """
    for path, _, frontend, certificate in server_certificates(topology):
        if not certificate.acme:
            continue
        field_path, balancer = (*path, "acme"), topology.load_balancers[str(path[1])]
        if topology.certificates.acme is None:
            hint = "add `certificates: {acme: {directory: https://...}}`"
            yield Problem(field_path, "no ACME service is configured under certificates", hint)
        yield from acme_name_problems(path, certificate)
        if not any(can_serve_acme_for(other, frontend) for other in balancer.frontends.values()):
            message = (
                "the ACME service connects to port 80 over plain HTTP, which this load balancer does not serve"
            )
            yield Problem(field_path, message, f"add `plain: {{bind: 80, redirect: {path[3]}}}` to its frontends")


def acme_name_problems(path: FieldPath, certificate: ServerCertificate) -> Iterator[Problem]:
    """Report missing names, and names for which the ACME service cannot issue a certificate."""
    if not certificate.names:
        yield Problem(path, "ACME needs the names that the certificate is for", "add `names: [www.example.com]`")
    for i, name in enumerate(certificate.names):
        if name.startswith("*."):
            message = f"for {name}, ACME requires a DNS challenge, but the cluster answers only HTTP challenges"
            yield Problem((*path, "names", i), message, "list the names, or use your own certificate")
        elif is_address(name) or "." not in name:
            message = f"{name} is not a public name, so ACME cannot issue a certificate for it"
            yield Problem((*path, "names", i), message, "remove it, or use the cluster's CA")


def can_serve_acme_for(front: Frontend, tls_frontend: Frontend) -> bool:
    """Return whether `front` serves plain HTTP on port 80, on the address of `tls_frontend`."""
    is_plain_http = front.bind == ACME_PORT and front.mode == "http" and front.tls is None
    return is_plain_http and front.address in (None, tls_frontend.address)


def names_are_unique(topology: Topology) -> Iterator[Problem]:
    """Report names that a certificate lists twice."""
    for path, _, _, certificate in server_certificates(topology):
        for i, name in enumerate(certificate.names):
            if name.lower() in (other.lower() for other in certificate.names[:i]):
                yield Problem((*path, "names", i), f"{name} is listed twice", "remove one of them")


def additional_certificates_have_names(topology: Topology) -> Iterator[Problem]:
    """Report additional certificates without `names`. Such a certificate is selected only by its names."""
    for path, index, _, certificate in server_certificates(topology):
        engine = topology.load_balancers[str(path[1])].engine
        if index and not certificate.names and (engine == "nginx" or not certificate.certificate):
            message = "an additional certificate is selected by its names, but this one has none"
            yield Problem(path, message, "add `names: [shop.example.com]`")


RULES = (
    frontends_have_backend_or_redirect,
    redirects_lead_to_tls,
    certificate_files_are_complete,
    acme_can_be_used,
    names_are_unique,
    additional_certificates_have_names,
)
