"""Run one step of a secret's rotation, and show its result."""

from cluster_cli.base.errors import Exit
from cluster_cli.commands.show.run import show_errors
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.operations.up import back_up_own_files, planned_stage_names, up
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.outcome import collect_errors, write_report
from cluster_cli.runs.run import record_run
from cluster_cli.security.secrets.rotate import deploying_stages
from cluster_cli.security.secrets.secret import Step


def rotate_step(workspace: Workspace, declaration: SecretDeclaration, step: Step, *, debug: bool) -> Exit:
    """Run one rotation step as a recorded run. Show its progress and errors, and write its report."""
    workspace = Workspace.open(workspace.paths.topology)  # the previous step may have changed the inventory
    rotation_stages = deploying_stages(workspace, declaration)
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
    show_errors(collect_errors(outcome, run.folder, short_path(workspace)))
    return outcome.code
