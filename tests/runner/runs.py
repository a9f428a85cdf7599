"""Divide the groups between the release run and the long run."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from pathlib import Path

from ruamel.yaml import YAML

from tests.runner.group import Group

SHORT_KINDS = {"drill": "e2e", "drill-role": "molecule"}


@cache
def exceptions() -> Mapping[str, Sequence[str]]:
    lists: Mapping[str, Sequence[str]] = YAML(typ="safe").load(Path(__file__).with_name("runs.yml"))
    return lists


def short_form(drill: Group) -> str:
    """Return the name that a drill's short form has, if there is one."""
    return drill.name.replace(drill.kind, SHORT_KINDS[drill.kind], 1)


def divided(groups: Sequence[Group]) -> Iterator[Group]:
    """Yield the groups, with the drills of the long run and those that need the machine for themselves marked."""
    names = {group.name for group in groups}
    for group in groups:
        if group.kind not in SHORT_KINDS:
            yield group
            continue
        is_variant = group.kind == "drill" and "-" in group.name
        is_long = is_variant or short_form(group) in names or group.name in exceptions()["long"]
        yield replace(group, is_long=is_long, is_heavy=is_long or group.name in exceptions()["heavy"])
