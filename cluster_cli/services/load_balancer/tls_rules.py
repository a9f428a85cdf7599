"""Rules on TLS at frontends: certificates, redirects and ACME."""

from collections.abc import Iterator

from cluster_cli.topology.fields import is_address
from cluster_cli.topology.frontends import Frontend, ServerCertificate
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.walks import frontends, server_certificates

ACME_PORT = 80  # port of HTTP-01 challenges (RFC 8555 section 8.3)


def frontends_answer(topology: Topology) -> Iterator[Problem]:
    """Report frontends that do not have exactly one of `backend` and `redirect`."""
    for path, _, frontend in frontends(topology):
        if frontend.backend is None and frontend.redirect is None:
            yield Problem(path, "has no backend", "add `backend`, or `redirect` to a frontend with tls")
        elif frontend.backend and frontend.redirect:
            what = "a frontend has either a backend or a redirect"
            hint = "use `routes: [{paths: [/healthz], backend: ...}]` for requests that are not redirected"
            yield Problem((*path, "redirect"), what, hint)


def redirects_lead_to_tls(topology: Topology) -> Iterator[Problem]:
    """Report redirects that do not lead from HTTP to a frontend with TLS."""
    for path, balancer, frontend in frontends(topology):
        if frontend.redirect is None:
            continue
        at, target = (*path, "redirect"), balancer.frontends.get(frontend.redirect)
        if target is None:
            hint = did_you_mean(frontend.redirect, balancer.frontends)
            yield Problem(at, f'there is no frontend "{frontend.redirect}"', hint or "name one with tls")
        elif target.tls is None or target.mode != "http":
            what = f"{frontend.redirect} does not speak HTTP over TLS"
            yield Problem(at, what, f"add `tls: {{}}` to {frontend.redirect}, in mode http")
        elif frontend.tls or frontend.mode != "http":
            yield Problem(at, "only plain HTTP can be redirected", "remove `tls`, and use mode http")


def certificate_files_are_complete(topology: Topology) -> Iterator[Problem]:
    """Report certificates that set only one of `certificate` and `key`, or that set both and also `acme`."""
    for path, _, _, each in server_certificates(topology):
        given = (each.certificate, each.key)
        if bool(given[0]) != bool(given[1]):
            lacking = "key" if given[0] else "certificate"
            yield Problem(path, f"has no {lacking}", f"add `{lacking}`, or omit both")
        elif all(given) and each.acme:
            what = "a certificate is either your own or from ACME"
            yield Problem((*path, "acme"), what, "remove one of them")


def acme_can_be_used(topology: Topology) -> Iterator[Problem]:
    """Report ACME without a service, without public names, or without plain HTTP on port 80."""
    for path, _, frontend, certificate in server_certificates(topology):
        if not certificate.acme:
            continue
        at, balancer = (*path, "acme"), topology.load_balancers[str(path[1])]
        if topology.certificates.acme is None:
            hint = "add `certificates: {acme: {directory: https://...}}`"
            yield Problem(at, "there is no ACME service in certificates", hint)
        yield from names_for_acme(path, certificate)
        if not any(answers_acme(front, frontend) for front in balancer.frontends.values()):
            what = "the ACME service connects to port 80 over plain HTTP, which this load balancer does not serve"
            yield Problem(at, what, f"add `plain: {{bind: 80, redirect: {path[3]}}}` to its frontends")


def names_for_acme(path: FieldPath, certificate: ServerCertificate) -> Iterator[Problem]:
    """Report names that the ACME service does not certify."""
    if not certificate.names:
        yield Problem(path, "ACME needs the names to certify", "add `names: [www.example.com]`")
    for i, name in enumerate(certificate.names):
        if name.startswith("*."):
            what = f"ACME certifies {name} only with a DNS challenge, and the cluster answers only HTTP challenges"
            yield Problem((*path, "names", i), what, "list the names, or use your own certificate")
        elif is_address(name) or "." not in name:
            what = f"{name} is not a public name, so ACME does not certify it"
            yield Problem((*path, "names", i), what, "remove it, or use the cluster's CA")


def answers_acme(front: Frontend, secure: Frontend) -> bool:
    """Return whether `front` serves plain HTTP on port 80, on the address of the TLS frontend `secure`."""
    plain = front.bind == ACME_PORT and front.mode == "http" and front.tls is None
    return plain and front.address in (None, secure.address)


def names_are_unique(topology: Topology) -> Iterator[Problem]:
    """Report names of a certificate that are listed twice."""
    for path, _, _, certificate in server_certificates(topology):
        for i, name in enumerate(certificate.names):
            if name.lower() in (other.lower() for other in certificate.names[:i]):
                yield Problem((*path, "names", i), f"{name} is listed twice", "remove one of them")


def additional_certificates_have_names(topology: Topology) -> Iterator[Problem]:
    """Report additional certificates without `names`. Such a certificate is selected only by its names."""
    for path, number, _, certificate in server_certificates(topology):
        engine = topology.load_balancers[str(path[1])].engine
        if number and not certificate.names and (engine == "nginx" or not certificate.certificate):
            what = "clients get an additional certificate by its names, and it has none"
            yield Problem(path, what, "add `names: [shop.example.com]`")


RULES = (
    frontends_answer,
    redirects_lead_to_tls,
    certificate_files_are_complete,
    acme_can_be_used,
    names_are_unique,
    additional_certificates_have_names,
)
