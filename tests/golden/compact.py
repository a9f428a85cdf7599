"""The format of expected inventories. It is complete, but repeats little, so that a change is easy to review."""

import json
from collections import defaultdict
from collections.abc import Iterable, Mapping
from difflib import unified_diff
from itertools import groupby
from typing import Any

WIDTH = 115
MIN_FILE_LINES = 80  # variables with the same prefix get their own file if they have this many lines


def format_files(groups: Mapping[str, Iterable[str]], hosts: Mapping[str, Mapping[str, Any]]) -> dict[str, str]:
    """Return the text of each expected file, by file name. Variables with the same prefix stay together."""
    main = ["groups", *(f" {name}: {' '.join(members)}" for name, members in sorted(groups.items()))]
    contents = {"inventory": main}
    variables = sorted({name for host_vars in hosts.values() for name in host_vars})
    for prefix, names in groupby(variables, key=lambda name: name.partition("_")[0]):
        lines = [line for name in names for line in (name, *format_values(group_by_value(hosts, name)))]
        contents.setdefault(prefix if len(lines) >= MIN_FILE_LINES else "inventory", []).extend(lines)
    return {f"{name}.txt": "\n".join(lines) + "\n" for name, lines in contents.items()}


def group_by_value(hosts: Mapping[str, Mapping[str, Any]], variable: str) -> dict[str, Any]:
    """Return the values of a variable. Each key lists the hosts with that value, or is `all` for all hosts."""
    hosts_by_value = defaultdict(list)
    for host, host_vars in sorted(hosts.items()):
        if variable in host_vars:
            hosts_by_value[json.dumps(host_vars[variable], sort_keys=True)].append(host)
    return {
        "all" if len(names) == len(hosts) else " ".join(names): json.loads(text)
        for text, names in hosts_by_value.items()
    }


def format_values(values: Mapping[str, Any]) -> list[str]:
    """Return the lines for the values of a variable. A value that resembles an earlier one is shown as a diff."""
    output: list[str] = []
    earlier: dict[str, list[str]] = {}
    for hosts, value in values.items():
        lines = dump(value, 1, len(hosts) + 3)
        candidates = [[f" {hosts}: {lines[0]}", *lines[1:]]]
        candidates += [
            [f" {hosts}: like {other}, but", *diff_lines(other_lines, lines)]
            for other, other_lines in earlier.items()
        ]
        output += min(candidates, key=len)
        earlier[hosts] = lines
    return output


def diff_lines(old: list[str], new: list[str]) -> list[str]:
    """Return the changed lines as a diff with one line of context."""
    lines = list(unified_diff(old, new, n=1, lineterm=""))[2:]
    return [f"  {line}" for line in lines if not line.startswith("@@")]


def dump(value: Any, indent: int, used_width: int) -> list[str]:
    """Return the lines of a value. It has one line if it fits after `used_width` other characters."""
    line = json.dumps(value, ensure_ascii=False, sort_keys=True)
    if len(line) + used_width <= WIDTH or not value or not isinstance(value, dict | list):
        return [line]
    if isinstance(value, dict):
        brackets, items = "{}", [(f"{json.dumps(key, ensure_ascii=False)}: ", value[key]) for key in sorted(value)]
    else:
        brackets, items = "[]", [("", item) for item in value]
    rows, has_room = [], False
    for key, item in items:
        first, *rest = dump(item, indent + 1, indent + len(key) + 2)
        if has_room and not rest and not isinstance(item, dict) and len(rows[-1] + key + first) + 2 <= WIDTH:
            rows[-1] += f", {key}{first}"
        else:
            rows += [" " * (indent + 1) + key + first, *rest]
        has_room = not rest and not isinstance(item, dict)
    rows[-1] += brackets[1]
    if used_width == indent + 1:  # a list item, which has no key before it
        return [brackets[0] + rows[0].lstrip(), *rows[1:]]
    return [brackets[0], *rows]
