"""Run the stages of the cluster and the playbooks of the user in their order.

Consecutive stages of the cluster share one Ansible process. Each playbook has its own process, so that its
variables, plugins and settings do not affect the roles of the cluster.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import groupby

from cluster_cli.base.events import Listener
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import Stage
from cluster_cli.runs.playbook_settings import PlaybookSettings
from cluster_cli.runs.run import Run
from cluster_cli.runs.runner import Converged, converge

LOCALHOST = "localhost"  # without it, `--limit` would exclude plays for the control machine


def converge_in_order(
    run: Run,
    inventory: Inventory,
    stages: Sequence[Stage],
    nodes: Sequence[str],
    emit: Listener,
    *,
    check: bool = False,
    debug: bool = False,
) -> Converged:
    """Apply the stages.

    After a failure, no further Ansible process is started. In check mode, only an interruption stops the run.

    Args:
        inventory: The inventory in which each node is only in the groups of the roles that it needs.
    """
    done = Converged()
    for part in parts(stages):
        left = [name for name in nodes if name not in done.unreachable]
        own = part[0].file is not None
        if own:
            left = [host.name for host in inventory.group(part[0].name) if host.name in left]
        if not left:
            continue
        new = converge(
            run.workspace.render() if own else inventory,
            part,
            run.folder.path,
            emit,
            limit=[*left, LOCALHOST] if own else left,
            untouched=() if own else {host.name for host in inventory.hosts if not host.groups},
            check=check,
            debug=debug,
            redact=run.redact,
            own=PlaybookSettings(run.workspace.paths.topology, run.workspace.paths.name) if own else None,
        )
        done = joined(done, new)
        if done.interrupted or (done.stopped and not check):
            break
    return done


def parts(stages: Sequence[Stage]) -> Iterator[list[Stage]]:
    """Split the stages into groups that each run in one Ansible process."""
    for own, group in groupby(stages, key=lambda stage: stage.file is not None):
        if own:
            yield from ([stage] for stage in group)
        else:
            yield list(group)


def joined(one: Converged, other: Converged) -> Converged:
    """Return the combined result of two Ansible processes."""
    return replace(
        other,
        changed=one.changed + other.changed,
        failures=(*one.failures, *other.failures),
        unreachable=tuple(sorted({*one.unreachable, *other.unreachable})),
        error="\n".join(filter(None, (one.error, other.error))),
    )
