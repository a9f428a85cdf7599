"""Validate a tree, and report all problems at once. If some parts are invalid, the rules still check the rest."""

import difflib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any, get_args, get_origin

from pydantic import BaseModel, ValidationError
from pydantic_core import ErrorDetails

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, explain

ROUNDS = 8  # maximum rounds of removing invalid parts: removing a required value makes its parent invalid too
DECISIVE = {"name", "provider", "network", "networks", "ssh"}  # most rules depend on these


@dataclass(frozen=True)
class ValidParts:
    """The valid parts of a topology, on which the rules can still run.

    Attributes:
        topology: The topology without its invalid parts; None if too little is left.
        problems: The problems of the invalid parts.
        removed: The paths of the invalid parts.
    """

    topology: Topology | None
    problems: tuple[Problem, ...] = ()
    removed: frozenset[FieldPath] = frozenset()

    def trusts(self, problem: Problem) -> bool:
        """Return whether a problem that a rule found is real, and not caused by a removed part.

        It is not trusted if its path is at, above or below a removed part, or if its message names such a part.
        """
        words = set(problem.message.replace('"', " ").replace(",", " ").replace(":", " ").split())
        return not any(
            problem.path[: len(path)] == path
            or path[: len(problem.path)] == problem.path
            or words & {*path, *similar_section(path)}
            for path in map(scope, self.removed)
        )


def scope(path: FieldPath) -> FieldPath:
    """Return the path of the part that depends on the value at `path`.

    For a field at the first or second level of a service, this is the whole service.
    """
    return path[:2] if len(path) in (3, 4) else path


def valid_parts(tree: dict[str, Any]) -> ValidParts:
    """Return the topology in `tree`, or its valid parts with the problems of the rest."""
    problems: tuple[Problem, ...] = ()
    removed: set[FieldPath] = set()
    for _ in range(ROUNDS):
        try:
            topology: Topology | None = Topology.model_validate(tree)
            return ValidParts(topology, problems, frozenset(removed))
        except ValidationError as error:
            details = without_redundant(error.errors(include_url=False))
        if not removed:
            problems = tuple(explained(tree, detail) for detail in details)
        invalid = {path_to_remove(tree, detail) for detail in details}
        if any(is_decisive(path) for path in invalid):
            break
        removed |= invalid
        for path in invalid:
            tree = without(tree, path)
    return ValidParts(None, problems)


def without_redundant(details: list[ErrorDetails]) -> list[ErrorDetails]:
    """Drop the error "must not be empty" if a list counts as empty only because its entries are invalid."""
    inner = {detail["loc"][:i] for detail in details for i in range(len(detail["loc"]))}
    return [detail for detail in details if detail["type"] != "too_short" or detail["loc"] not in inner]


def is_decisive(path: FieldPath) -> bool:
    """Return whether most rules depend on the part at this path, even if its key is misspelt."""
    if not path or path == ("nodes",):
        return True
    return bool(DECISIVE.intersection(similar_section(path)))


def similar_section(path: FieldPath) -> list[str]:
    """Return the section of a path, even if its name is misspelt; empty if none is similar."""
    return difflib.get_close_matches(str(path[0])[:80], Topology.model_fields, n=1) if path else []


def explained(tree: Any, detail: ErrorDetails) -> Problem:
    """Return a pydantic error as a problem."""
    path = path_in_file(tree, detail)
    return explain(detail, path, known_keys(path) if detail["type"] == "extra_forbidden" else ())


def path_in_file(tree: Any, detail: ErrorDetails) -> FieldPath:
    """Return the path of an error in the file; for a missing key, the path at which it belongs."""
    path: list[str | int] = []
    for step in detail["loc"]:
        inside = step in tree if isinstance(tree, dict) else isinstance(tree, list) and isinstance(step, int)
        if not inside:
            return (*path, step) if detail["type"] == "missing" else tuple(path)
        path.append(step)
        tree = tree[step]
    return tuple(path)


def path_to_remove(tree: Any, detail: ErrorDetails) -> FieldPath:
    """Return the path to remove for an error.

    For an entry of a list, the whole list is removed. Removing one entry would change the indexes of the others.
    """
    path = path_in_file(tree, detail)
    if detail["type"] == "missing":
        path = path[:-1]
    while path and isinstance(path[-1], int):
        path = path[:-1]
    return path


def without(tree: Any, path: FieldPath) -> Any:
    """Return a copy of `tree` without the value at `path`."""
    step, *rest = path
    if isinstance(tree, dict):
        if step not in tree:
            return tree
        return {k: without(v, tuple(rest)) if k == step else v for k, v in tree.items() if rest or k != step}
    if isinstance(tree, list) and isinstance(step, int) and rest and step < len(tree):
        return [without(v, tuple(rest)) if i == step else v for i, v in enumerate(tree)]
    return tree


def known_keys(path: FieldPath) -> Iterable[str]:
    """Return the keys that are valid in the map that contains the unknown key at `path`."""
    model: Any = Topology
    chosen = False  # whether the next step is a user-chosen name; if so, it must not be looked up as a field
    for step in path[:-1]:
        field = None if chosen else getattr(model, "model_fields", {}).get(step)
        model = model_in(field.annotation) if field else model
        chosen = field is not None and get_origin(field.annotation) is dict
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
