"""The stages of `cluster up`, one for each service. playbooks/site.yml has the playbooks in the same order."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.service import nothing
from cluster_cli.services import SERVICES
from cluster_cli.topology.problems import did_you_mean

LAB = "lab"  # creates the nodes of a lab; `--only` accepts it in addition to the stages


@dataclass(frozen=True)
class Stage:
    """One step of a run. Its playbook has the same name, and applies each role to the nodes that need it.

    Attributes:
        title: The prefix that the names of the stage's plays must have. All stages run in one Ansible process, so
            events are assigned to stages by this prefix.
        may_fail: Whether the run continues after a failure in this stage. The run still ends as failed.
        together: Whether the stage's nodes decide jointly which of them starts first.
        file: Only for a playbook of the user: its path.
    """

    name: str
    title: str
    roles: tuple[str, ...]
    may_fail: bool = False
    together: bool = False
    file: Path | None = None

    @property
    def playbook(self) -> str:
        """Return the playbook's file name."""
        return f"{self.name}.yml"


STAGES = tuple(Stage(each.name, each.title, each.roles, each.may_fail, each.together) for each in SERVICES)
# Stages that deploy certificates.
WITH_CERTIFICATES = tuple(
    each.name for each in SERVICES if each.name == "certificates" or each.certificates is not nothing
)
REMOVE = Stage("remove", "Remove what was installed", ())  # only for `cluster down`
RETIRE = Stage("retire", REMOVE.title, ())  # like REMOVE, but for single nodes; its events are shown under REMOVE
MAY_FAIL = frozenset(stage.name for stage in STAGES if stage.may_fail)
TOGETHER = frozenset(stage.name for stage in STAGES if stage.together)
ROLES: tuple[str, ...] = tuple(role for stage in STAGES for role in stage.roles)


def stages_for(
    groups: set[str], only: tuple[str, ...] = (), stages: Sequence[Stage] = STAGES
) -> tuple[Stage, ...]:
    """Return the user's playbooks, and each stage that has a role named in `groups`.

    Args:
        only: The names of the stages to return; empty for all.
        stages: The stages to choose from.
    """
    needed = (stage for stage in stages if stage.file or groups & set(stage.roles))
    return tuple(stage for stage in needed if not only or stage.name in only)


def selected_stages(
    groups: set[str], only: Sequence[str], all_stages: Sequence[Stage] = STAGES
) -> tuple[Stage, ...]:
    """Return the stages from `all_stages` that `--only` selects. If `only` is empty, return all needed stages.

    Raises ClusterError (exit 2) if a selected stage does not exist, or if the topology needs none of them.
    """
    names = [LAB, *(stage.name for stage in all_stages)]
    if unknown := next((name for name in only if name not in names), None):
        raise ClusterError(f'there is no stage "{unknown}"', hint=did_you_mean(unknown, names), code=Exit.USAGE)
    stages = stages_for(groups, tuple(only), all_stages)
    wanted = [name for name in only if name != LAB]
    if wanted and not stages:
        raise ClusterError(
            f"no node needs the stage {' or '.join(wanted)}",
            why="the topology has no section for it",
            hint=f"stages of this cluster: {', '.join(each.name for each in stages_for(groups, (), all_stages))}",
            code=Exit.USAGE,
        )
    return stages
