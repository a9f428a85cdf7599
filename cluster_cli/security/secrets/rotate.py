"""Rotate a secret without an outage: accept the new value, use it, then stop accepting the old value.

Before each step starts, its name is stored with the secret, so an interrupted rotation resumes at the same step.
If `cluster up` runs during a rotation, it applies the current step but does not advance to the next step.
"""

from collections.abc import Iterator

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.render.stages import Stage, stages_for
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.application_settings import secrets_of
from cluster_cli.security.secrets.declared import DECLARATIONS_BY_NAME, declaration_of
from cluster_cli.security.secrets.secret import Step
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.applications.service import APPLICATIONS, LIST_VARIABLE, PLAYBOOK_VARIABLE
from cluster_cli.topology.playbook_files import playbook_words
from cluster_cli.topology.problems import did_you_mean

STEP_DESCRIPTIONS: dict[Step, str] = {
    "accept": "accept the new value as well as the old one",
    "use": "use the new value, but still accept the old one",
    "drop": "stop accepting the old value",
}


def require_rotatable(workspace: Workspace, name: str) -> SecretDeclaration:
    """Return a secret's declaration. If the secret cannot be rotated, raise ClusterError (exit 2) to say why."""
    declaration = declaration_of(name)
    if declaration is None:
        raise ClusterError(
            f"there is no secret {name} that could be rotated",
            hint=did_you_mean(
                name,
                [
                    secret.name
                    for secret in DECLARATIONS_BY_NAME.values()
                    if not secret.why_not_rotatable and "<" not in secret.name
                ],
            ),
            code=Exit.USAGE,
        )
    if declaration.why_not_rotatable:
        raise ClusterError(
            f"{name} cannot be rotated",
            why=declaration.why_not_rotatable,
            hint=declaration.leak_hint,
            code=Exit.USAGE,
        )
    if not deploying_stages(workspace, declaration):
        raise ClusterError(
            f"nothing in this cluster uses {name}",
            where=str(workspace.paths.topology),
            hint="see: cluster secrets",
            code=Exit.USAGE,
        )
    return declaration


def deploying_stages(workspace: Workspace, declaration: SecretDeclaration) -> tuple[Stage, ...]:
    """Return the stages that deploy a secret in this cluster, to its service and to the user's applications."""
    names = (*declaration.stages, *application_stages(workspace, declaration.name))
    return stages_for(set(workspace.render().groups()), names, workspace.stages)


def application_stages(workspace: Workspace, secret: str) -> Iterator[str]:
    """If an application has the secret, yield the stage of its settings, and the playbooks that use them."""
    rows = (row for host in workspace.render().group(APPLICATIONS.name) for row in host.vars[LIST_VARIABLE])
    if any(secret in secrets_of(row) for row in rows):
        yield APPLICATIONS.name
        for stage in workspace.stages:
            if stage.file and PLAYBOOK_VARIABLE.encode() in playbook_words(stage.file, workspace.paths.topology):
                yield stage.name


def current_step(secrets: Secrets, declaration: SecretDeclaration) -> Step:
    """Return the current step of a rotation, and start a rotation if none is in progress.

    Raises ClusterError if the secret does not exist.
    """
    return secrets.entry(declaration.name).step or complete_step(secrets, declaration) or "accept"


def complete_step(secrets: Secrets, declaration: SecretDeclaration) -> Step | None:
    """Record that the current step is complete. Return the next step, or None after the last step."""
    partner = declaration_of(declaration.partner)
    partners = {partner.name: partner.generate} if partner else {}
    return secrets.advance(declaration.name, declaration.generate, **partners).step
