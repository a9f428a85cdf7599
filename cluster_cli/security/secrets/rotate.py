"""Rotate a secret without an outage: accept the new value, use it, then refuse the old one.

The state is stored with the secret before each step. An interrupted rotation continues with the same step, and
`cluster up` executes only the current step.
"""

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.render.stages import Stage, stages_for
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.declared import BY_NAME, declaration_of
from cluster_cli.security.secrets.secret import Step
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.problems import did_you_mean

WORDS: dict[Step, str] = {
    "accept": "accept the new value besides the old one",
    "use": "use the new value, still accept the old one",
    "drop": "no longer accept the old value",
}


def rotatable(workspace: Workspace, name: str) -> SecretDeclaration:
    """Return the declaration of a secret. Raises ClusterError (exit 2) with the reason if it cannot be rotated."""
    declared = declaration_of(name)
    if declared is None:
        raise ClusterError(
            f"there is no secret {name} that could be rotated",
            hint=did_you_mean(
                name, [each.name for each in BY_NAME.values() if not each.fixed and "<" not in each.name]
            ),
            code=Exit.USAGE,
        )
    if declared.fixed:
        raise ClusterError(f"{name} cannot be rotated", why=declared.fixed, hint=declared.instead, code=Exit.USAGE)
    if not stages(workspace, declared):
        raise ClusterError(
            f"nothing in this cluster uses {name}",
            where=str(workspace.paths.topology),
            hint="see: cluster secrets",
            code=Exit.USAGE,
        )
    return declared


def stages(workspace: Workspace, declared: SecretDeclaration) -> tuple[Stage, ...]:
    """Return the stages that deploy a secret in this cluster."""
    return stages_for(set(workspace.render().groups()), declared.stages)


def current_step(secrets: Secrets, declared: SecretDeclaration) -> Step:
    """Return the current step of a rotation, and start a rotation if none is in progress.

    Raises ClusterError if the secret does not exist.
    """
    return secrets.entry(declared.name).step or complete_step(secrets, declared) or "accept"


def complete_step(secrets: Secrets, declared: SecretDeclaration) -> Step | None:
    """Store that the current step is complete, and return the next one; None after the last one."""
    return secrets.advance(declared.name, declared.make).step
