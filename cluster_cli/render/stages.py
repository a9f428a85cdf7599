"""Define the stages of `cluster up`, one per service. playbooks/site.yml lists them in the same order."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.service import no_items
from cluster_cli.services import SERVICES
from cluster_cli.topology.problems import did_you_mean

LAB = "lab"  # the step that creates a lab's nodes; it is not a Stage, but `--only` accepts its name


@dataclass(frozen=True)
class Stage:
    """One step of a run. A playbook of the same name applies each of the stage's roles to the nodes that need it.

    Attributes:
        title: The prefix that the names of the stage's plays must have. Stages can share an Ansible process, so
            the prefix is needed to tell which stage an Ansible event belongs to.
        may_fail: Whether the run continues after a failure in this stage. Even then, the run counts as failed.
        together: Whether the stage's nodes decide jointly which of them starts first.
        independent: Whether the stage can run in parallel with other independent stages, on different nodes.
        needs: The names of the stages that must have finished before this stage starts.
        file: The playbook's path if the stage runs one of the user's playbooks, and None otherwise.
        alias: The name of the user's playbook in the topology. `--only` accepts it besides the stage's name.
    """

    name: str
    title: str
    roles: tuple[str, ...]
    may_fail: bool = False
    together: bool = False
    independent: bool = False
    needs: tuple[str, ...] = ()
    file: Path | None = None
    alias: str = ""

    @property
    def playbook(self) -> str:
        """Return the playbook's file name."""
        return f"{self.name}.yml"


STAGES = tuple(
    Stage(
        service.name,
        service.title,
        service.roles,
        service.may_fail,
        service.starts_jointly,
        service.independent,
        service.needs,
    )
    for service in SERVICES
)
# The names of the stages that deploy certificates.
CERTIFICATE_STAGES = tuple(
    service.name
    for service in SERVICES
    if service.name in ("certificates", "ipsec") or service.certificates is not no_items
)
REMOVE_STAGE = Stage("remove", "Remove what was installed", ())  # only for `cluster down`
# Like REMOVE_STAGE, but for individual nodes. Both have the same title, so all events appear under REMOVE_STAGE.
RETIRE_STAGE = Stage("retire", REMOVE_STAGE.title, ())
STAGES_THAT_MAY_FAIL = frozenset(stage.name for stage in STAGES if stage.may_fail)
COORDINATED_STAGES = frozenset(stage.name for stage in STAGES if stage.together)
ROLES: tuple[str, ...] = tuple(role for stage in STAGES for role in stage.roles)


def stages_for(
    groups: set[str], only: tuple[str, ...] = (), stages: Sequence[Stage] = STAGES
) -> tuple[Stage, ...]:
    """Return the stages that run the user's playbooks, and each stage with a role that is in `groups`.

    Args:
        only: If not empty, the result is limited to the stages with these names.
        stages: The stages to choose from.
    """
    needed = (stage for stage in stages if stage.file or groups & set(stage.roles))
    return tuple(stage for stage in needed if not only or stage.name in only or stage.alias in only)


def selected_stages(
    groups: set[str], only: Sequence[str], all_stages: Sequence[Stage] = STAGES
) -> tuple[Stage, ...]:
    """Return the stages from `all_stages` that `--only` selects. If `only` is empty, return all needed stages.

    Raises ClusterError (exit 2) if a selected stage does not exist, or if none of the selected stages is needed.
    """
    names = [LAB, *(name for stage in all_stages for name in (stage.name, stage.alias) if name)]
    if unknown := next((name for name in only if name not in names), None):
        raise ClusterError(f'there is no stage "{unknown}"', hint=did_you_mean(unknown, names), code=Exit.USAGE)
    stages = stages_for(groups, tuple(only), all_stages)
    requested = [name for name in only if name != LAB]
    if requested and not stages:
        needed_stages = stages_for(groups, (), all_stages)
        raise ClusterError(
            f"no node needs the stage {' or '.join(requested)}",
            why="the topology has no section for this stage",
            hint=f"stages of this cluster: {', '.join(stage.name for stage in needed_stages)}",
            code=Exit.USAGE,
        )
    return stages
