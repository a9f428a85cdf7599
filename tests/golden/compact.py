"""The format of expected inventories. It is complete, but repeats little, so that a change is easy to review."""

import json
from collections import defaultdict
from collections.abc import Iterable, Mapping
from difflib import unified_diff
from itertools import groupby
from typing import Any

WIDTH = 115
LONG = 80  # variables with the same prefix get their own file if they have this many lines


def files(groups: Mapping[str, Iterable[str]], hosts: Mapping[str, Mapping[str, Any]]) -> dict[str, str]:
    """Return the text of the expected files, by their names. Variables with the same prefix stay together."""
    main = ["groups", *(f" {name}: {' '.join(members)}" for name, members in sorted(groups.items()))]
    found = {"inventory": main}
    variables = sorted({name for own in hosts.values() for name in own})
    for prefix, names in groupby(variables, key=lambda name: name.partition("_")[0]):
        lines = [line for name in names for line in (name, *described(by_hosts(hosts, name)))]
        found.setdefault(prefix if len(lines) >= LONG else "inventory", []).extend(lines)
    return {f"{name}.txt": "\n".join(lines) + "\n" for name, lines in found.items()}


def by_hosts(hosts: Mapping[str, Mapping[str, Any]], variable: str) -> dict[str, Any]:
    """Return the values of a variable. Each key lists the hosts with that value, or is `all` for all hosts."""
    same = defaultdict(list)
    for host, own in sorted(hosts.items()):
        if variable in own:
            same[json.dumps(own[variable], sort_keys=True)].append(host)
    return {
        "all" if len(names) == len(hosts) else " ".join(names): json.loads(text) for text, names in same.items()
    }


def described(values: Mapping[str, Any]) -> list[str]:
    """Return the lines for the values of a variable. A value that resembles an earlier one is shown as a diff."""
    found: list[str] = []
    earlier: dict[str, list[str]] = {}
    for hosts, value in values.items():
        lines = dump(value, 1, len(hosts) + 3)
        forms = [[f" {hosts}: {lines[0]}", *lines[1:]]]
        forms += [
            [f" {hosts}: like {other}, but", *difference(theirs, lines)] for other, theirs in earlier.items()
        ]
        found += min(forms, key=len)
        earlier[hosts] = lines
    return found


def difference(old: list[str], new: list[str]) -> list[str]:
    """Return the changed lines as a diff with one line of context."""
    lines = list(unified_diff(old, new, n=1, lineterm=""))[2:]
    return [f"  {line}" for line in lines if not line.startswith("@@")]


def dump(value: Any, indent: int, taken: int) -> list[str]:
    """Return the lines of a value. It has one line if it fits after `taken` other characters."""
    line = json.dumps(value, ensure_ascii=False, sort_keys=True)
    if len(line) + taken <= WIDTH or not value or not isinstance(value, dict | list):
        return [line]
    if isinstance(value, dict):
        brackets, items = "{}", [(f"{json.dumps(key, ensure_ascii=False)}: ", value[key]) for key in sorted(value)]
    else:
        brackets, items = "[]", [("", each) for each in value]
    rows, has_room = [], False
    for key, each in items:
        first, *rest = dump(each, indent + 1, indent + len(key) + 2)
        if has_room and not rest and not isinstance(each, dict) and len(rows[-1] + key + first) + 2 <= WIDTH:
            rows[-1] += f", {key}{first}"
        else:
            rows += [" " * (indent + 1) + key + first, *rest]
        has_room = not rest and not isinstance(each, dict)
    rows[-1] += brackets[1]
    if taken == indent + 1:  # an item of a list: nothing stands before it
        return [brackets[0] + rows[0].lstrip(), *rows[1:]]
    return [brackets[0], *rows]
