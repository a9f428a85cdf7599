"""Find names of nodes and secrets in a topology by the types of its fields."""

from collections.abc import Iterator
from functools import cache
from types import NoneType
from typing import Annotated, Any, get_args, get_origin, get_type_hints

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import NODE, SECRET
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath

References = Iterator[tuple[FieldPath, str]]


def node_references(topology: Topology) -> References:
    """Yield every value of type `NodeName`, with its path."""
    return marked_values(topology, Topology, NODE, ())


def secret_references(topology: Topology) -> References:
    """Yield every value of type `SecretName`, with its path."""
    return marked_values(topology, Topology, SECRET, ())


def marked_values(value: Any, kind: Any, mark: object, path: FieldPath) -> References:
    """Yield the values inside `value` whose type is annotated with `mark`. `kind` is the type of `value`."""
    kind = without_none(kind)
    if value is None or not has_mark(kind, mark):
        return
    if get_origin(kind) is Annotated and mark in kind.__metadata__:
        yield path, value
    elif isinstance(value, Model):
        for name, inner in field_types(type(value)).items():
            yield from marked_values(getattr(value, name), inner, mark, (*path, name))
    elif isinstance(value, dict):
        key_kind, value_kind = inner_types(kind)
        for key, item in value.items():
            yield from marked_values(key, key_kind, mark, (*path, key))
            yield from marked_values(item, value_kind, mark, (*path, key))
    elif isinstance(value, tuple):
        for number, item in enumerate(value):
            yield from marked_values(item, inner_types(kind)[0], mark, (*path, number))


def has_mark(kind: Any, mark: object) -> bool:
    """Return whether a type, or a type inside it, has this mark."""
    if isinstance(kind, type) and issubclass(kind, Model):
        return model_has_mark(kind, mark)
    if get_origin(kind) is Annotated:
        return mark in kind.__metadata__ or has_mark(kind.__origin__, mark)
    return any(has_mark(inner, mark) for inner in get_args(kind))


@cache
def model_has_mark(model: type[Model], mark: object) -> bool:
    """Return whether the type of a field has this mark, at any depth. Cached, because models are nested."""
    return any(has_mark(kind, mark) for kind in field_types(model).values())


@cache
def field_types(model: type[Model]) -> dict[str, Any]:
    """Return the types of a model's fields, with their annotations."""
    hints = get_type_hints(model, include_extras=True)
    return {name: hints[name] for name in model.model_fields}


def without_none(kind: Any) -> Any:
    """Return a type without its `| None`: for example, `Port` for `Port | None`."""
    others = [part for part in get_args(kind) if part is not NoneType]
    return others[0] if NoneType in get_args(kind) else kind


def inner_types(kind: Any) -> tuple[Any, ...]:
    """Return the types of the entries of a list, or of the keys and values of a map."""
    return inner_types(kind.__origin__) if get_origin(kind) is Annotated else get_args(kind)
