"""Limit the size that a list of machines expands to."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from math import prod
from string import ascii_letters

from cluster_cli.topology.size import MAX_NAMES, MAX_VALUES

MAX_MACHINES = 20_000
MAX_DEPTH = 100
MAX_PATTERN_LENGTH = 1000
HOST_RANGE = re.compile(r"\[([^:\]]*):([^:\]]*)(?::([^:\]]*))?\]")


class TooLarge(BaseException):
    """A list passes a limit. Ansible would catch an `Exception`, and try its next parser."""


def check_machine_count(count: int) -> None:
    """Raise TooLarge if a list has too many machines."""
    if count > MAX_MACHINES:
        raise TooLarge(f"it has more than {MAX_MACHINES:,} machines")


def pattern_size(pattern: str) -> int:
    """Return the number of hosts that an Ansible host pattern such as web[1:20] stands for."""
    return prod(range_size(*bounds) for bounds in HOST_RANGE.findall(pattern))


def range_size(first: str, last: str, step: str) -> int:
    """Return the number of values in a range, and at least 1. Ansible reports a range that is invalid."""
    try:
        start, end = (ascii_letters.index(end) if end.isalpha() else int(end or 0) for end in (first, last))
        return abs((end - start) // int(step or 1)) + 1
    except (ValueError, ZeroDivisionError):
        return 1


@contextmanager
def limited_host_ranges() -> Iterator[None]:
    """Make Ansible's parsers raise TooLarge before they expand too many hosts."""
    from ansible.plugins.inventory import BaseInventoryPlugin

    parser = next(base for base in BaseInventoryPlugin.__mro__ if "_expand_hostpattern" in vars(base))
    expand = vars(parser)["_expand_hostpattern"]
    hosts: set[str] = set()
    total = 0

    def limited(plugin: object, pattern: str) -> object:
        nonlocal total
        if len(str(pattern)) > MAX_PATTERN_LENGTH:
            raise TooLarge(f"it has a host name of more than {MAX_PATTERN_LENGTH:,} characters")
        check_machine_count(size := pattern_size(str(pattern)))
        if (total := total + size) > MAX_NAMES:
            raise TooLarge(f"its groups together list more than {MAX_NAMES:,} hosts")
        names, port = expand(plugin, pattern)
        hosts.update(names)
        check_machine_count(len(hosts))
        return names, port

    setattr(parser, expand.__name__, limited)
    try:
        yield
    finally:
        setattr(parser, expand.__name__, expand)


def check_yaml_size(name: str, text: str) -> None:
    """Raise TooLarge if a YAML or JSON file has too many values or levels, with its aliases expanded."""
    import yaml  # type: ignore[import-untyped]  # the parser that Ansible uses

    anchors: dict[str | None, int] = {}
    levels: list[tuple[str | None, int]] = []  # each open map or list, with the count before its start
    count = 0
    try:
        for event in yaml.parse(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)):
            if isinstance(event, yaml.CollectionStartEvent):
                levels.append((event.anchor, count))
            elif isinstance(event, yaml.CollectionEndEvent):
                anchor, before = levels.pop()
                anchors[anchor] = count - before
            if isinstance(event, yaml.NodeEvent):
                count += anchors.get(event.anchor, 1) if isinstance(event, yaml.AliasEvent) else 1
            if len(levels) > MAX_DEPTH:
                raise TooLarge(f"{name} has more than {MAX_DEPTH} levels of values")
            if count > MAX_VALUES:
                raise TooLarge(f"{name} has more than {MAX_VALUES:,} values, with its aliases expanded")
    except (yaml.YAMLError, UnicodeError):
        return  # Ansible reports the mistake
