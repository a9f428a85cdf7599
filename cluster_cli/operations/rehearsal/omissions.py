"""Leave out of a twin what belongs to real machines, and all that reaches beyond the cluster."""

import re
from collections.abc import Iterator
from functools import reduce
from operator import getitem
from pathlib import Path
from typing import Any

from cluster_cli.providers.traits import PROVIDERS
from cluster_cli.services import SERVICES
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.playbook_files import used_files
from cluster_cli.topology.problems import FieldPath

Values = dict[str, Any]
NODE_FIELDS = ("ssh", "machine", "interfaces", "routes", "take_over", "addresses", "ipv6_address")
# The fields that a twin lacks, by what the report calls them. `*` stands for every key or index.
OMITTED: dict[str, tuple[str, ...]] = {
    "the machines, their networks, and SSH to them": (
        *("ssh", "runners", "networks", "web.*.scale"),
        *(traits.section for traits in PROVIDERS.values() if traits.section),
        *(f"network.{field}" for field in ("ipv6_subnet", "gateway", "nameservers")),
        *(f"{node}.{field}" for node in ("nodes.*", "node_defaults") for field in NODE_FIELDS),
    ),
}
for service in SERVICES:
    OMITTED |= {key: (*OMITTED.get(key, ()), *fields) for key, fields in service.not_in_twin.items()}
REPLACED = ("provider", "network", "system.bundle")
# With these, a playbook works on the control machine, which does have a route to production, or needs its key.
BEYOND_THE_NODES = re.compile(
    rb"delegate_to|local_action|localhost|connection['\"]?: *['\"]?(ansible\.builtin\.)?local|add_host"
    rb"|\b(lookup|query|q) *\(|\bwith_(url|pipe|lines)|\$ANSIBLE_VAULT"
)


def matches(value: Any, pattern: list[str], path: FieldPath = ()) -> Iterator[FieldPath]:
    """Yield the paths in `value` that a pattern stands for."""
    if not pattern:
        yield path
        return
    children = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, child in list(children):
        if pattern[0] in ("*", key):
            yield from matches(child, pattern[1:], (*path, key))


def delete(values: Values, path: FieldPath) -> FieldPath:
    """Delete the deepest key on a path, and return its path. The result is empty if there is none."""
    parent: Any = values
    deepest: tuple[Any, FieldPath] = (None, ())
    for depth, step in enumerate(path, 1):
        if isinstance(parent, dict) and step in parent:
            deepest = (parent, path[:depth])
        elif not (isinstance(parent, list) and isinstance(step, int) and step < len(parent)):
            break
        parent = parent[step]
    if deepest[1]:
        del deepest[0][deepest[1][-1]]
    return deepest[1]


def omitted_paths(values: Values) -> Iterator[FieldPath]:
    """Yield the paths in a topology that `omit` deletes whatever their values are, or that a twin replaces."""
    for pattern in (*REPLACED, *(pattern for patterns in OMITTED.values() for pattern in patterns)):
        yield from matches(values, pattern.split("."))


def substitute(values: Values) -> Iterator[FieldPath]:
    """Set the fields that services declare for a twin, and yield their paths."""
    for pattern, fields in (item for service in SERVICES for item in service.in_twin.items()):
        for path in matches(values, pattern.split(".")):
            section: Any = reduce(getitem, path, values)  # type: ignore[arg-type]
            section.update(fields)
            yield from ((*path, name) for name in fields)


def omit(values: Values, topology: Path) -> Iterator[str]:
    """Delete what a twin must not have, and yield a description of each part. `topology` is where its file is."""
    for description, patterns in OMITTED.items():
        found = [
            pattern
            for pattern in patterns
            for path in list(matches(values, pattern.split(".")))
            if delete(values, path)
        ]
        if found:
            yield f"{description}: {', '.join(dict.fromkeys(found))}"
    for name, playbook in list(values.get("playbooks", {}).items()):
        used = (file for file in used_files(resolve_path(topology, playbook["file"]), topology) if file.is_file())
        if match := next(filter(None, (BEYOND_THE_NODES.search(file.read_bytes()) for file in used)), None):
            del values["playbooks"][name]
            yield f"playbooks.{name}: it may act on the control machine, or need its key ({match[0].decode()})"
