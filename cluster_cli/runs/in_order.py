"""Run the built-in stages and the user's playbooks in order."""

from collections.abc import Sequence

from cluster_cli.base.events import Listener
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import Stage
from cluster_cli.runs.playbook_settings import PlaybookSettings
from cluster_cli.runs.run import Run
from cluster_cli.runs.runner import ConvergeResult, converge, merge_results
from cluster_cli.runs.schedule import schedule

LOCALHOST = "localhost"  # added to `--limit`, which would otherwise exclude plays for the control machine


def converge_in_order(
    run: Run,
    inventory: Inventory,
    stages: Sequence[Stage],
    nodes: Sequence[str],
    emit: Listener,
    *,
    parallel: bool = False,
    check: bool = False,
    debug: bool = False,
) -> ConvergeResult:
    """Apply the stages.

    After a failure, no further Ansible process is started. In check mode, only an interruption stops the run.

    Args:
        inventory: An inventory with one group per role. A group has only the nodes that need the role applied.
        parallel: Whether independent stages may run at the same time.
    """
    total = ConvergeResult()
    for group, *alongside in schedule(stages, inventory, parallel=parallel):
        targets = [name for name in nodes if name not in total.unreachable]
        is_user_playbook = group[0].file is not None
        if is_user_playbook:
            targets = [host.name for host in inventory.group(group[0].name) if host.name in targets]
        if not targets:
            continue
        result = converge(
            run.workspace.render() if is_user_playbook else inventory,
            group,
            run.folder.path,
            emit,
            alongside=alongside,
            limit=[*targets, LOCALHOST] if is_user_playbook else targets,
            keep_sessions=not any(map(may_break_sessions, group)),
            check=check,
            debug=debug,
            redact=run.redact,
            user_playbook=PlaybookSettings(run.workspace.paths.topology, run.workspace.paths.name)
            if is_user_playbook
            else None,
        )
        total = merge_results(total, result)
        if total.interrupted or (total.stopped and not check):
            break
    return total


def may_break_sessions(stage: Stage) -> bool:
    """Return whether a stage can make the open sessions to the nodes unusable.

    A user's playbook can do anything, and a change of the network can break connections. During the other stages,
    the sessions stay open, which makes the renewal of locks and the start of the verification faster.
    """
    return stage.file is not None or stage.name == "network"
