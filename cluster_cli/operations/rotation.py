"""Rotate a secret: run each step of the rotation on the nodes that use the secret."""

from dataclasses import dataclass

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.operations.up import back_up_own_files, planned_stage_names, up
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import confirm_secrets
from cluster_cli.runs.outcome import report_errors, write_report
from cluster_cli.runs.run import record_run
from cluster_cli.security.secrets import rotate
from cluster_cli.security.secrets.secret import Step
from cluster_cli.security.secrets.store import Secrets


@dataclass(frozen=True)
class Rotation:
    """The request to rotate a secret. With `keep_old`, the rotation stops while both values are valid."""

    name: str
    keep_old: bool = False
    debug: bool = False


@dataclass(frozen=True)
class Rotated:
    """The result of a rotation. Unless it `is_complete`, the same request continues it."""

    code: Exit
    is_complete: bool


def rotate_secret(workspace: Workspace, request: Rotation) -> Rotated:
    """Start or continue a rotation. Stop at the first step that fails."""
    declaration = rotate.require_rotatable(workspace, request.name)
    has_one_value = declaration.has_one_value(workspace.topology, request.name)
    if request.keep_old and has_one_value:
        raise ClusterError(
            f"the old value of {request.name} cannot be kept",
            why="its service accepts one password for each account",
            hint="leave out --keep-old; or add another account, switch the clients to it, and remove the old one",
            code=Exit.USAGE,
        )
    confirm_secrets(workspace)
    secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name)
    step: Step | None = rotate.current_step(secrets, declaration)
    while step:
        code = Exit.OK
        if step == "use" or not has_one_value:
            text = "switch to the new value" if has_one_value else rotate.STEP_DESCRIPTIONS[step]
            tell(f"{request.name}: {text}")
            code = rotate_step(workspace, declaration, step, debug=request.debug)
        # With `keep_old`, leave the step unfinished, so that both values stay valid after `up`.
        if code != Exit.OK or (request.keep_old and step == "use"):
            return Rotated(code, is_complete=False)
        step = rotate.complete_step(secrets, declaration)
    return Rotated(Exit.OK, is_complete=True)


def rotate_step(workspace: Workspace, declaration: SecretDeclaration, step: Step, *, debug: bool) -> Exit:
    """Run one rotation step as a recorded run. Report its errors, and write its report."""
    workspace = Workspace.open(workspace.paths.topology)  # the previous step may have changed the inventory
    rotation_stages = rotate.deploying_stages(workspace, declaration)
    only = tuple(stage.name for stage in rotation_stages)
    planned_stages = planned_stage_names(
        rotation_stages, lab=workspace.topology.traits.creates_nodes, verifying=True
    )
    arguments = {"secret": declaration.name, "step": step}
    with record_run(workspace, "rotate", planned_stages, arguments=arguments) as run:
        outcome = up(run, only=only, debug=debug)
        if outcome.code == Exit.OK:
            back_up_own_files(run, list(workspace.topology.nodes))
        run.code = outcome.code
    write_report(workspace, run.folder)
    report_errors(workspace, run.folder, outcome)
    return outcome.code
