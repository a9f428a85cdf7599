"""The format of expected inventories: each variable appears once for all hosts with the same value."""

import json
from collections import defaultdict
from typing import Any

WIDTH = 115


def by_variable(hosts: dict[str, dict[str, Any]]) -> dict[str, dict[str, Any]]:
    """Return the values of each variable by the hosts that have it, or by `all`."""
    found: dict[str, dict[str, Any]] = {}
    for variable in sorted({name for own in hosts.values() for name in own}):
        same = defaultdict(list)
        for host, own in hosts.items():
            if variable in own:
                same[json.dumps(own[variable], sort_keys=True)].append(host)
        found[variable] = {
            "all" if len(names) == len(hosts) else " ".join(names): json.loads(value)
            for value, names in same.items()
        }
    return found


def dump(value: Any, indent: int = 0, taken: int = 0) -> str:
    """Return JSON in which a list or object is on one line if it fits after `taken` other characters."""
    line = json.dumps(value, ensure_ascii=False, sort_keys=True)
    if len(line) + taken <= WIDTH or not value or not isinstance(value, dict | list):
        return line
    inner = " " * (indent + 1)
    if isinstance(value, dict):
        keys = [f"{inner}{json.dumps(key, ensure_ascii=False)}: " for key in sorted(value)]
        rows = [
            key + dump(value[name], indent + 1, len(key) + 1)
            for key, name in zip(keys, sorted(value), strict=True)
        ]
        return "{\n" + ",\n".join(rows) + "\n" + " " * indent + "}"
    rows = [inner + dump(each, indent + 1, indent + 2) for each in value]
    return "[\n" + ",\n".join(rows) + "\n" + " " * indent + "]"
