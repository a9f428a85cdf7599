"""Read a fleet file, which lists clusters and says how a change goes out to them."""

from pathlib import Path
from typing import Annotated, Literal

from pydantic import Field, ValidationError

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import read_text
from cluster_cli.render.load import TopologyError, in_file_order
from cluster_cli.topology.base import Count, Model
from cluster_cli.topology.fields import DurationRange, FilePath, Name
from cluster_cli.topology.problems import Problem, problem_from_error
from cluster_cli.topology.syntax import Position, Tree, UnreadableError, read
from cluster_cli.topology.validation import path_in_file

FILE_NAME = "fleet.yml"


class FleetFile(Model):
    """The content of a fleet file (docs/how-to/fleets.md)."""

    clusters: Annotated[tuple[FilePath, ...], Field(min_length=1)]
    canary: Name | None = None
    parallel: Count = 2
    wait: Annotated[int, DurationRange("0s", "7d")] = 300_000
    rehearsal: Literal["optional", "required"] = "optional"


def find_fleet(name: Path) -> Path:
    """Return the fleet file that a file or a directory stands for."""
    path = name / FILE_NAME if name.is_dir() else name
    if not path.is_file():
        hint = f"create a {FILE_NAME} with the line `clusters: [DIRECTORY, ...]`, or name one"
        raise ClusterError(f"there is no fleet file at {path}", hint=hint, code=Exit.USAGE)
    return path.absolute()


def fleet_error(path: Path, problems: list[tuple[Position, Problem]]) -> TopologyError:
    """Return the error for a fleet file with problems."""
    error = TopologyError(path, problems)
    error.hint = "fix the file, then: cluster fleet validate"
    return error


def read_fleet_file(path: Path) -> tuple[FleetFile, Tree]:
    """Return a fleet file, and the positions of its values. Raises TopologyError with all problems."""
    try:
        tree, syntax_problems = read(read_text(path))
    except UnreadableError as error:
        raise fleet_error(path, [(error.position, error.problem)]) from None
    try:
        settings = FleetFile.model_validate(tree.plain or {})
    except ValidationError as error:
        keys = FleetFile.model_fields
        problems = [problem_from_error(row, path_in_file(tree.plain or {}, row), keys) for row in error.errors()]
        raise fleet_error(path, in_file_order(tree, problems, syntax_problems)) from None
    if syntax_problems:
        raise fleet_error(path, syntax_problems)
    return settings, tree
