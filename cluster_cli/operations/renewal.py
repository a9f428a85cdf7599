"""Renew certificates, and apply only the stages that use them."""

from collections.abc import Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import RunSummary
from cluster_cli.contract.host import Host
from cluster_cli.operations.acme_certificates import order_due
from cluster_cli.operations.up import CONTACT, VERIFY, contact_all, make_secrets, verify_run
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import CERTIFICATE_STAGES, Stage, stages_for
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.outcome import Outcome, report_outcome
from cluster_cli.runs.run import Run, record_run
from cluster_cli.runs.runner import converge
from cluster_cli.services import SERVICES
from cluster_cli.services.certificates.status import certificate_names, service_certificates
from cluster_cli.topology.problems import did_you_mean

RENEWING = tuple(service for service in SERVICES if service.renews_certificates)
RENEWING_ROLES = tuple(role for service in RENEWING for role in service.roles)


@dataclass(frozen=True)
class Renewal:
    """The request to renew certificates. Without `names` and `force`, only those that are due are renewed."""

    nodes: Sequence[str] = ()
    names: Sequence[str] = ()
    force: bool = False


def renew_certificates(cluster: Path, request: Renewal) -> RunSummary:
    """Renew certificates in a recorded run, and write a report."""
    workspace = Workspace.open(cluster)
    for name in request.nodes:
        workspace.host(name)
    refuse_unknown_certificates(workspace.inventory, request.nodes, request.names)
    stage_names = [CONTACT, *(stage.name for stage in certificate_stages(workspace)), VERIFY]
    with record_run(workspace, "certs-renew", stage_names, arguments=asdict(request)) as run:
        outcome = renew(run, nodes=request.nodes, names=request.names, force=request.force or bool(request.names))
        run.code = outcome.code
    return report_outcome(workspace, run.folder, outcome)


def certificate_stages(workspace: Workspace) -> tuple[Stage, ...]:
    """Return the stages that use certificates."""
    own = (service.name for service in RENEWING)
    return stages_for(set(workspace.render().groups()), (*CERTIFICATE_STAGES, *own))


def renew(run: Run, *, nodes: Sequence[str] = (), names: Sequence[str] = (), force: bool = False) -> Outcome:
    """Renew certificates that are due. With `force`, also renew those that are not due.

    `names` and `nodes` select the certificates. By default, all are selected. The services are reloaded on one
    node at a time. Afterwards, the certificates that they serve are verified.
    """
    outcome = Outcome()
    reachable = contact_all(run, outcome, nodes)
    make_secrets(run)
    order_due(run, names, force=force)
    inventory = run.workspace.render()
    inventory_to_apply = mark_for_renewal(inventory, nodes, names) if force else inventory
    outcome.converged = converge(
        inventory_to_apply,
        certificate_stages(run.workspace),
        run.folder.path,
        run.emit,
        limit=reachable,
        redact=run.redact,
    )
    if not outcome.converged.stopped:
        outcome.verified = verify_run(run, reachable, ("certificates", *RENEWING_ROLES))
    return outcome


def mark_for_renewal(inventory: Inventory, nodes: Sequence[str], names: Sequence[str]) -> Inventory:
    """Return the inventory with these certificates marked for renewal."""
    return replace(
        inventory,
        hosts=tuple(
            mark_host_for_renewal(host, names) if not nodes or host.name in nodes else host
            for host in inventory.hosts
        ),
    )


def mark_host_for_renewal(host: Host, names: Sequence[str]) -> Host:
    """Return the node with the named certificates marked for renewal. If `names` is empty, all are marked."""
    certificates = [
        {**row, "renew": not names or row["name"] in names} for row in host.vars.get("certificates_wanted", ())
    ]
    marks: dict[str, object] = {"certificates_wanted": certificates} if certificates else {}
    if service_certificates(host):
        marks["certificates_to_renew"] = list(names or certificate_names(host))
    return replace(host, vars={**host.vars, **marks})


def refuse_unknown_certificates(inventory: Inventory, nodes: Sequence[str], names: Sequence[str]) -> None:
    """Raise ClusterError (exit 2) if these nodes have no certificates, or none with one of these names."""
    hosts = (host for host in inventory.hosts if not nodes or host.name in nodes)
    existing = {name for host in hosts for name in certificate_names(host)}
    if not existing:
        message = f"{' and '.join(nodes)} has no certificates" if nodes else "no node has certificates"
        raise ClusterError(message, hint="add `tls: {}` to a frontend, then run `cluster up`", code=Exit.USAGE)
    for name in names:
        if name not in existing:
            raise ClusterError(
                f'there is no certificate "{name}"', hint=did_you_mean(name, existing), code=Exit.USAGE
            )
