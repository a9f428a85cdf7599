"""Revoke SSH certificates and keys: add them to the topology's revocation list, and install the list on nodes."""

from collections.abc import Sequence

from cluster_cli.base.errors import Exit
from cluster_cli.operations.up import CONTACT, contact_all
from cluster_cli.render import edit
from cluster_cli.render.stages import STAGES
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import confirm_secrets
from cluster_cli.runs.outcome import Outcome, report_errors
from cluster_cli.runs.run import record_run
from cluster_cli.runs.runner import converge

# this stage installs the list of revoked keys
STAGE = next(stage for stage in STAGES if stage.name == "ssh_trust")


def revoke(workspace: Workspace, entries: Sequence[str]) -> Exit:
    """Add entries to `access.revoked`, and apply the list on every node. Return the exit code.

    Raises ClusterError if the topology cannot be written, or if no node is reachable. In the second case, the
    entries stay in the topology, and the next `up` applies them.
    """
    arguments = {"revoked": list(entries)}
    with record_run(workspace, "access-revoke", [CONTACT, STAGE.name], arguments=arguments) as run:
        if entries:
            confirm_secrets(workspace)
            edit.revoke(workspace.paths.topology, entries)
        outcome = Outcome()
        reachable = contact_all(run, outcome, ())
        inventory = Workspace.open(workspace.paths.topology).render()
        outcome.converged = converge(inventory, [STAGE], run.folder.path, run.emit, limit=reachable)
        run.code = outcome.code
    report_errors(workspace, run.folder, outcome)
    return outcome.code
