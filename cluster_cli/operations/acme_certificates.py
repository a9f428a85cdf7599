"""Order the certificates of load balancer frontends from an ACME service, if they are missing or overdue.

The load balancers normally renew these certificates by themselves (cluster_node/certificates).
"""

from collections.abc import Sequence
from datetime import datetime, timedelta

from cluster_cli.base.certificates import covers, describe, now, read_chain
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.contract.acme import RequestedCertificate, account_secret, requested_certificates
from cluster_cli.contract.certificate_files import SUCCESSORS, folder
from cluster_cli.nodes.collect import UNREACHABLE_CODE, collect_all
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.security.certificates.acme_account import account_key
from cluster_cli.security.certificates.acme_order import AcmeService, order_certificate
from cluster_cli.security.certificates.external import acme_certificate, acme_secret_name
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.files import resolve_path

STAGE = "acme"
EXPIRY_MARGIN = timedelta(days=14)  # a failed renewal stops the run if the old certificate has less time left


def is_due(chain: str, names: Sequence[str], moment: datetime) -> bool:
    """Return whether a certificate must be ordered.

    That is the case if it is missing, does not cover all of `names`, or is in the last quarter of its lifetime.
    """
    if not chain:
        return True
    certificate = describe(read_chain(chain)[0])
    return certificate.is_overdue(moment) or not all(covers(certificate, name) for name in names)


def is_sufficient(chain: str, names: Sequence[str], moment: datetime) -> bool:
    """Return whether a certificate can serve all of `names` until a later run renews it."""
    if not chain:
        return False
    certificate = describe(read_chain(chain)[0])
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
    stored = acme_certificate(secrets, requested.certificate)
    chains = [stored.chain if stored else ""]
    if not force and is_due(chains[0], requested.names, now()):
        chains = [own or chains[0] for own in ordered_by_nodes(run.workspace, requested)] or chains
    if not force and not any(is_due(chain, requested.names, now()) for chain in chains):
        return False
    try:
        issued = order_certificate(acme_service(run.workspace, secrets, requested.balancer), requested.names)
    except ClusterError as error:
        if force or not all(is_sufficient(chain, requested.names, now()) for chain in chains):
            raise
        run.emit(Step(STAGE, f"{error.what}: {error.why}; the old certificate is still valid", keep=True))
        return False
    secrets.update(lambda _: {acme_secret_name(requested.certificate): issued.key + issued.chain})
    run.emit(Step(STAGE, f"got a certificate for {', '.join(requested.names)}", keep=True))
    return True


def ordered_by_nodes(workspace: Workspace, requested: RequestedCertificate) -> list[str]:
    """Return the chain that each reachable node of the load balancer has ordered and uses; "" if it has none."""
    installed = f"{folder(requested.certificate)}/cert.pem"
    command = f"cmp -s {SUCCESSORS}/{requested.certificate}/ordered {installed} && cat {installed}"
    hosts = map(workspace.host, workspace.topology.load_balancers[requested.balancer].nodes)
    outcomes = (answer["chain"] for answer in collect_all((host, {"chain": command}) for host in hosts).values())
    return [outcome.stdout for outcome in outcomes if outcome.rc != UNREACHABLE_CODE]


def acme_service(workspace: Workspace, secrets: Secrets, balancer: str) -> AcmeService:
    """Return the ACME service that the topology configures. Raises ClusterError if there is none."""
    acme = workspace.topology.certificates.acme
    if acme is None:
        raise ClusterError("no ACME service is configured", hint="add `certificates: {acme: {directory: ...}}`")
    authority = resolve_path(workspace.paths.topology, acme.authority) if acme.authority else None
    key = account_key(secrets, account_secret(workspace.topology, balancer))
    return AcmeService(acme.directory, key, acme.email, authority)
