"""Read the known limits: the groups that do not pass, and why."""

from collections.abc import Mapping
from functools import cache
from pathlib import Path

from ruamel.yaml import YAML


@cache
def known_limits() -> Mapping[str, str]:
    """Return the reason by the name of the group."""
    limits: Mapping[str, str] = YAML(typ="safe").load(Path(__file__).with_name("limits.yml"))
    return limits
