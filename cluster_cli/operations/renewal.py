"""Renew certificates, and apply only the stages that use them."""

from collections.abc import Sequence
from dataclasses import replace

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.operations.acme_certificates import order_due
from cluster_cli.operations.up import contact_all, make_secrets, verify_run
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import WITH_CERTIFICATES, Stage, stages_for
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.outcome import Outcome
from cluster_cli.runs.run import Run
from cluster_cli.runs.runner import converge
from cluster_cli.topology.problems import did_you_mean


def stages(workspace: Workspace) -> tuple[Stage, ...]:
    """Return the stages that use certificates."""
    return stages_for(set(workspace.render().groups()), WITH_CERTIFICATES)


def renew(run: Run, *, nodes: Sequence[str] = (), names: Sequence[str] = (), force: bool = False) -> Outcome:
    """Renew certificates that are due. With `force`, also renew those that are not due.

    `names` and `nodes` select the certificates; by default, all are selected. Services reload on one node at a
    time, and the certificates they serve are verified.
    """
    make_secrets(run)
    outcome = Outcome()
    reachable = contact_all(run, outcome, nodes)
    order_due(run, names, force=force)
    inventory = run.workspace.render()
    inventory_to_apply = marked(inventory, nodes, names) if force else inventory
    outcome.converged = converge(
        inventory_to_apply, stages(run.workspace), run.folder.path, run.emit, limit=reachable, redact=run.redact
    )
    if not outcome.converged.stopped:
        outcome.verified = verify_run(run, reachable, ("certificates",))
    return outcome


def marked(inventory: Inventory, nodes: Sequence[str], names: Sequence[str]) -> Inventory:
    """Return the inventory with these certificates marked for renewal."""
    return replace(
        inventory,
        hosts=tuple(
            with_renewal(host, names) if not nodes or host.name in nodes else host for host in inventory.hosts
        ),
    )


def with_renewal(host: Host, names: Sequence[str]) -> Host:
    """Return the node with its certificates of these names marked for renewal."""
    wanted = [
        {**row, "renew": not names or row["name"] in names} for row in host.vars.get("certificates_wanted", ())
    ]
    return replace(host, vars={**host.vars, "certificates_wanted": wanted}) if wanted else host


def refuse_unknown(inventory: Inventory, nodes: Sequence[str], names: Sequence[str]) -> None:
    """Raise ClusterError (exit 2) if there are no certificates, or none with that name on these nodes."""
    existing = {
        row["name"]
        for host in inventory.group("certificates")
        if not nodes or host.name in nodes
        for row in host.vars["certificates_wanted"]
    }
    if not existing:
        what = f"{' and '.join(nodes)} has no certificates" if nodes else "no node has certificates"
        raise ClusterError(what, hint="add `tls: {}` to a frontend, then: cluster up", code=Exit.USAGE)
    for name in names:
        if name not in existing:
            raise ClusterError(
                f'there is no certificate "{name}"', hint=did_you_mean(name, existing), code=Exit.USAGE
            )
