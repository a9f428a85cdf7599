"""Read a topology file, and report all problems with their lines and columns."""

import shlex
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import FILE_NAME, read_text
from cluster_cli.render.designs import merged_file, read_merged
from cluster_cli.render.playbooks import check_playbook_files
from cluster_cli.render.rules import complete_topology, rule_violations
from cluster_cli.render.runners import check_job_files
from cluster_cli.topology.characters import invalid_characters
from cluster_cli.topology.files import file_problems
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.syntax import Position, Tree, UnreadableError
from cluster_cli.topology.validation import valid_parts

MAX_SHOWN = 100  # maximum number of problems shown

Check = Callable[[Topology], Iterator[Problem]]


class TopologyError(ClusterError):
    """An invalid topology. `problems` has (position, problem) pairs, in the order of the file."""

    def __init__(self, path: Path, problems: list[tuple[Position, Problem]]) -> None:
        self.problems = problems
        self.rows = [
            f"{position.file or path}:{position.line}:{position.column}: {problem}"
            for position, problem in problems
        ]
        count = f"{len(problems)} problems" if len(problems) > 1 else "1 problem"
        super().__init__(
            f"{count} in {path}; nothing was changed",
            hint=f"fix the file, then: cluster validate {shlex.quote(str(path))}",
            code=Exit.USAGE,
        )

    def __str__(self) -> str:
        """Return the problems first, then the summary."""
        rest = [f"... and {len(self.rows) - MAX_SHOWN} more"] if len(self.rows) > MAX_SHOWN else []
        return "\n".join([*self.rows[:MAX_SHOWN], *rest, super().__str__()])


def find_topology(cluster: str | Path) -> Path:
    """Return the topology file's path. The argument is a directory with a topology.yml, or the file itself."""
    path = Path(cluster)
    file = path / FILE_NAME if path.is_dir() else path
    if file.is_file():
        return file
    hint = "specify a directory with a topology.yml, or create one: cluster init DIR"
    if Path(FILE_NAME).is_file() and path.name == Path.cwd().name:
        hint = f"you are already in the directory {path.name}: omit the name, or use `.`"
    raise ClusterError(f"there is no topology file at {file}", hint=hint, code=Exit.USAGE)


def load(path: Path) -> Topology:
    """Return the valid topology in `path`, after checking that all files named in the topology exist.

    Raises TopologyError with all problems, or ClusterError if the file cannot be read.
    """

    def check_files(topology: Topology) -> Iterator[Problem]:
        yield from file_problems(topology, path)
        yield from check_playbook_files(topology, path)
        yield from check_job_files(topology, path)

    return parse_and_validate(read_text(path), path, check_files)


def parse(text: str, path: Path = Path(FILE_NAME)) -> Topology:
    """Return the valid topology in `text`. Of the files that it names, only its designs are read."""
    return parse_and_validate(text, path, lambda _: iter(()))


def parse_and_validate(text: str, path: Path, extra_rules: Check) -> Topology:
    """Return the valid topology in `text`, after checking the usual rules and `extra_rules`."""
    try:
        merged = read_merged(text, path)
    except UnreadableError as error:
        line = error.position.line
        invalid = [] if error.position.file else invalid_characters(text, (line - 1, line))
        raise TopologyError(path, invalid or [(error.position, error.problem)]) from error
    tree, syntax_problems = merged.expanded, merged.problems
    if not isinstance(tree.plain, dict):
        message = "the file is empty" if tree.plain is None else "the file must be a map of keys"
        syntax_problems.append((Position(1, 1), Problem((), message, "start from a template: cluster init DIR")))
        raise TopologyError(path, syntax_problems)
    parts = valid_parts(tree.plain)
    violations = [*rule_violations(parts.topology), *extra_rules(parts.topology)] if parts.topology else []
    reported = {problem.path for _, problem in syntax_problems}
    all_problems = [*parts.problems, *filter(parts.is_real_problem, violations)]
    problems = [problem for problem in all_problems if problem.path not in reported]
    if parts.topology is None or problems or syntax_problems:
        located = in_file_order(tree, problems, syntax_problems)
        own_lines = {position.line for position, _ in located if not position.file}
        raise TopologyError(path, invalid_characters(text, own_lines) or located)
    return complete_topology(parts.topology)


def topology_error(path: Path, problems: Iterable[Problem]) -> TopologyError:
    """Return the error for problems that were found after reading the topology."""
    return TopologyError(path, in_file_order(merged_file(path).expanded, problems, ()))


def in_file_order(
    tree: Tree, problems: Iterable[Problem], syntax_problems: Iterable[tuple[Position, Problem]]
) -> list[tuple[Position, Problem]]:
    """Return the distinct problems with their positions, in the order of the file."""
    located = {*syntax_problems, *((tree.position(problem.path), problem) for problem in problems)}
    distinct: dict[tuple[object, ...], tuple[Position, Problem]] = {}
    for position, problem in sorted(located, key=lambda row: (row[0].file, row[0], str(row[1]))):
        key = position, problem.message, problem.hint, common_path(problem.path)
        if key not in distinct:
            distinct[key] = (position, problem)
        elif distinct[key][1].path[0] == "nodes":
            distinct[key] = (position, with_range_in_path(tree, problem))
    return list(distinct.values())


def common_path(path: FieldPath) -> FieldPath:
    """Return the path of a node's setting without the node's name.

    One line can give a setting to many nodes, through a range or node_defaults. A mistake in that line causes one
    problem per node, but should be shown only once. Without the node names, these problems have equal paths, so
    they can be merged.
    """
    if path[:1] == ("node_defaults",):
        return ("nodes", *path[1:])
    return ("nodes", *path[2:]) if path[:1] == ("nodes",) and len(path) > 1 else path


def with_range_in_path(tree: Tree, problem: Problem) -> Problem:
    """Return a problem that all nodes of a range share, with the range in its path instead of one node's name."""
    nodes = tree.parts["nodes"][1]
    range_text = nodes.parts[problem.path[1]][1].range_key if problem.path[1] in nodes.parts else ""
    return replace(problem, path=("nodes", range_text, *problem.path[2:])) if range_text else problem
