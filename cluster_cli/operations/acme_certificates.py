"""Order the certificates of load balancer frontends from an ACME service, if they are missing or need renewal."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from cluster_cli.base.certificates import covers, describe, now, read_chain
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.contract.certificate_files import frontend_certificate
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.security.certificates.acme_account import account_key
from cluster_cli.security.certificates.acme_order import AcmeService, order_certificate
from cluster_cli.security.certificates.external import ExternalCertificate, acme_certificate, acme_secret_name
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.walks import server_certificates

STAGE = "acme"
EXPIRY_MARGIN = timedelta(days=14)  # a failed renewal stops the run if the old certificate has less time left


@dataclass(frozen=True)
class RequestedCertificate:
    """A certificate to order.

    Attributes:
        certificate: The name under which the certificate is installed on the nodes.
        names: The DNS names that the certificate must cover.
    """

    certificate: str
    names: tuple[str, ...]


def requested_certificates(topology: Topology) -> tuple[RequestedCertificate, ...]:
    """Return the certificates that the topology requests."""
    return tuple(
        RequestedCertificate(
            frontend_certificate(str(path[1]), str(path[3]), number),
            tuple(name.lower() for name in certificate.names),
        )
        for path, number, _, certificate in server_certificates(topology)
        if certificate.acme
    )


def is_due(current: ExternalCertificate | None, names: Sequence[str], moment: datetime) -> bool:
    """Return whether a certificate must be ordered.

    That is the case if it is missing, does not cover all of `names`, or is in the last third of its lifetime.
    """
    if current is None:
        return True
    certificate = describe(read_chain(current.chain)[0])
    return moment >= certificate.renewal_time() or not all(covers(certificate, name) for name in names)


def is_sufficient(current: ExternalCertificate | None, names: Sequence[str], moment: datetime) -> bool:
    """Return whether a certificate can serve all of `names` until a later run renews it."""
    if current is None:
        return False
    certificate = describe(read_chain(current.chain)[0])
    return certificate.ends - moment >= EXPIRY_MARGIN and all(covers(certificate, name) for name in names)


def order_due(run: Run, names: Sequence[str] = (), *, force: bool = False) -> bool:
    """Order certificates that are due. Return whether any certificate was issued.

    If an automatic renewal fails while the old certificate is valid for all names and at least 14 more days, a
    warning is shown and the next run tries again. Other failures raise ClusterError.

    Args:
        names: If given, only the certificates with these names are considered.
        force: Whether to also order certificates that are not due.
    """
    requested = [
        certificate
        for certificate in requested_certificates(run.workspace.topology)
        if not names or certificate.certificate in names
    ]
    if not requested:
        return False
    with run.stage(STAGE, "Get certificates from the ACME service"):
        secrets = Secrets.open(run.workspace.paths.secrets, run.workspace.topology.name)
        ordered = [
            certificate for certificate in requested if order_if_due(run, secrets, certificate, force=force)
        ]
        run.load_secrets()
    return bool(ordered)


def order_if_due(run: Run, secrets: Secrets, requested: RequestedCertificate, *, force: bool) -> bool:
    """Order one certificate if it is due, and store it with its key. Return whether it was ordered."""
    current = acme_certificate(secrets, requested.certificate)
    if not force and not is_due(current, requested.names, now()):
        return False
    try:
        issued = order_certificate(acme_service(run.workspace, secrets), requested.names)
    except ClusterError as error:
        if force or not is_sufficient(current, requested.names, now()):
            raise
        run.emit(Step(STAGE, f"{error.what}: {error.why}; the old certificate is still valid", keep=True))
        return False
    secrets.update(lambda _: {acme_secret_name(requested.certificate): issued.key + issued.chain})
    run.emit(Step(STAGE, f"got a certificate for {', '.join(requested.names)}", keep=True))
    return True


def acme_service(workspace: Workspace, secrets: Secrets) -> AcmeService:
    """Return the ACME service that the topology configures. Raises ClusterError if there is none."""
    acme = workspace.topology.certificates.acme
    if acme is None:
        raise ClusterError("no ACME service is configured", hint="add `certificates: {acme: {directory: ...}}`")
    authority = resolve_path(workspace.paths.topology, acme.authority) if acme.authority else None
    return AcmeService(acme.directory, account_key(secrets), acme.email, authority)
