"""Find the secrets in receivers that are written in Alertmanager's own format."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:  # an Ansible lookup imports this module, and pydantic is slow to import
    from cluster_cli.topology.monitoring import Monitoring
    from cluster_cli.topology.problems import FieldPath

SECRET_KEY = "secret"  # noqa: S105


def is_reference(value: object) -> bool:
    """Return whether a value has the form `{secret: NAME}`."""
    return isinstance(value, Mapping) and list(value) == [SECRET_KEY]


def config_values(monitoring: Monitoring | None) -> Iterator[tuple[FieldPath, Any]]:
    """Yield each single value and each reference to a secret in the receivers' `config`, with its path."""
    for name, receiver in monitoring.receivers.items() if monitoring else ():
        yield from leaves(receiver.config or {}, ("monitoring", "receivers", name, "config"))


def leaves(value: Any, path: FieldPath) -> Iterator[tuple[FieldPath, Any]]:
    """Yield the single values and the references inside a value, with their paths."""
    if is_reference(value) or not isinstance(value, Mapping | list | tuple):
        yield path, value
        return
    for key, item in value.items() if isinstance(value, Mapping) else enumerate(value):
        yield from leaves(item, (*path, key))


def with_secrets(value: Any, value_of: Callable[[str], str]) -> Any:
    """Return a copy of a value in which each reference is replaced by the secret's value."""
    if is_reference(value):
        return value_of(value[SECRET_KEY])
    if isinstance(value, Mapping):
        return {key: with_secrets(item, value_of) for key, item in value.items()}
    return [with_secrets(item, value_of) for item in value] if isinstance(value, list | tuple) else value
