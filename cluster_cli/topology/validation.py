"""Validate a parsed topology against the models, and report all problems at once.

A "rule" is a check that involves several fields. The invalid parts of the topology are removed, so that the rules
can still check the valid parts.
"""

import difflib
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Any, get_args, get_origin

from pydantic import BaseModel, ValidationError
from pydantic_core import ErrorDetails

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Absence, FieldPath, Problem, problem_from_error

# Invalid parts are removed in several rounds, because removing a required value makes its parent invalid too.
MAX_ROUNDS = 8
MAX_ERRORS = 20_000  # one mistake in a range is an error for each node; beyond this number, they are not examined
ESSENTIAL_SECTIONS = {"name", "provider", "network", "networks", "ssh"}  # most rules need these sections


@dataclass(frozen=True)
class ValidParts:
    """The valid parts of a topology, on which the rules can still run.

    Attributes:
        topology: The topology without its invalid parts, or None if too little is left for the rules.
        problems: The problems that were found in the invalid parts.
        removed: The paths of the invalid parts.
    """

    topology: Topology | None
    problems: tuple[Problem, ...] = ()
    removed: frozenset[FieldPath] = frozenset()

    def is_real_problem(self, problem: Problem) -> bool:
        """Return whether a problem that a rule found is real, and not caused by a removed part.

        A problem is attributed to a removed part in two cases: the problem's path is at, above or below that part,
        or the problem's message mentions that part. What no section has could be in any removed part.
        """
        if isinstance(problem, Absence) and self.removed:
            return False
        words = set(re.findall(r'[^\s"`,:]+', problem.message))
        paths, parents, names = self.affected
        is_below = any(problem.path[:length] in paths for length in range(len(problem.path) + 1))
        return not (is_below or problem.path in parents or words & names)

    @cached_property
    def affected(self) -> tuple[set[FieldPath], set[FieldPath], set[str | int]]:
        """Return the paths of the parts that the removals affect, the paths above them, and the words in them."""
        paths = set(map(affected_path, self.removed))
        parents = {path[:length] for path in paths for length in range(len(path))}
        sections = {name for section in {path[:1] for path in paths} for name in similar_section(section)}
        return paths, parents, {step for path in paths for step in path} | sections


def affected_path(path: FieldPath) -> FieldPath:
    """Return the path of the part of the topology that is affected if the value at `path` is removed.

    If the value is one or two levels below a service (such as `databases.main.nodes`), the whole service is
    affected.
    """
    return path[:2] if len(path) in (3, 4) else path


def valid_parts(tree: dict[str, Any]) -> ValidParts:
    """Validate `tree`. Return its valid parts as a topology, together with the problems in its invalid parts."""
    problems: tuple[Problem, ...] = ()
    removed: set[FieldPath] = set()
    for _ in range(MAX_ROUNDS):
        try:
            topology: Topology | None = Topology.model_validate(tree)
            return ValidParts(topology, problems, frozenset(removed))
        except ValidationError as error:
            details = without_redundant(error.errors(include_url=False)[:MAX_ERRORS])
            has_more = error.error_count() > MAX_ERRORS
        if not removed:
            problems = tuple(problem_in_file(tree, detail) for detail in details)
        invalid = {path_to_remove(tree, detail) for detail in details}
        if has_more or ("nodes",) in invalid or any(map(is_essential, {path[:1] for path in invalid})):
            break
        removed |= invalid
        tree = without_paths(tree, invalid)
    return ValidParts(None, problems)


def without_redundant(details: list[ErrorDetails]) -> list[ErrorDetails]:
    """Drop the error "must not be empty" if a list counts as empty only because its entries are invalid."""
    parent_paths = {detail["loc"][:i] for detail in details for i in range(len(detail["loc"]))}
    return [detail for detail in details if detail["type"] != "too_short" or detail["loc"] not in parent_paths]


def is_essential(path: FieldPath) -> bool:
    """Return whether most rules depend on the part at this path. A misspelt section name is recognised too."""
    return not path or bool(ESSENTIAL_SECTIONS.intersection(similar_section(path)))


def similar_section(path: FieldPath) -> list[str]:
    """Return a list with the section name that is most similar to the path's first key, or [] if none is close."""
    return difflib.get_close_matches(str(path[0])[:80], Topology.model_fields, n=1) if path else []


def problem_in_file(tree: Any, detail: ErrorDetails) -> Problem:
    """Convert a pydantic error to a problem at the error's path in the file."""
    path = path_in_file(tree, detail)
    return problem_from_error(detail, path, valid_keys(path) if detail["type"] == "extra_forbidden" else ())


def path_in_file(tree: Any, detail: ErrorDetails) -> FieldPath:
    """Return the path of an error in the file. For a missing key, return the path at which the key belongs."""
    path: list[str | int] = []
    for step in detail["loc"]:
        exists = step in tree if isinstance(tree, dict) else isinstance(tree, list) and isinstance(step, int)
        if not exists:
            return (*path, step) if detail["type"] == "missing" else tuple(path)
        path.append(step)
        tree = tree[step]
    return tuple(path)


def path_to_remove(tree: Any, detail: ErrorDetails) -> FieldPath:
    """Return the path to remove for an error.

    If a list entry is invalid, the whole list is removed. Removing one entry would shift the other indexes.
    """
    path = path_in_file(tree, detail)
    if detail["type"] == "missing":
        path = path[:-1]
    while path and isinstance(path[-1], int):
        path = path[:-1]
    return path


def without_paths(tree: Any, paths: Iterable[FieldPath]) -> Any:
    """Return a copy of `tree` without the values at these paths. Entries of lists stay."""
    below: dict[str | int, set[FieldPath]] = {}
    for path in filter(None, paths):
        below.setdefault(path[0], set()).add(path[1:])
    if below and isinstance(tree, dict):
        return {k: without_paths(v, below.get(k, ())) for k, v in tree.items() if () not in below.get(k, ())}
    if below and isinstance(tree, list):
        return [without_paths(v, below.get(i, ())) for i, v in enumerate(tree)]
    return tree


def valid_keys(path: FieldPath) -> Iterable[str]:
    """Return the keys that are valid in the map that contains the unknown key at `path`."""
    model: Any = Topology
    is_user_key = False  # if true, the next step is a user-chosen name, so it is not looked up as a field
    for step in path[:-1]:
        field = None if is_user_key else getattr(model, "model_fields", {}).get(step)
        model = model_in(field.annotation) if field else model
        is_user_key = field is not None and get_origin(field.annotation) is dict
    return getattr(model, "model_fields", {})


def model_in(annotation: Any) -> Any:
    """Return the model inside an annotation such as dict[Name, Node] or Time | None."""
    return next(models_in(annotation), None)


def models_in(annotation: Any) -> Iterator[type[BaseModel]]:
    """Yield every model inside an annotation."""
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        yield annotation
    for part in get_args(annotation):
        yield from models_in(part)
