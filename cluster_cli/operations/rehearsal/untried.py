"""Find the parts of a change that a twin cannot try."""

import json
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from cluster_cli.operations.rehearsal.applied import DIGESTS, Contents
from cluster_cli.operations.rehearsal.omissions import Values
from cluster_cli.topology.problems import FieldPath


def dotted(path: FieldPath) -> str:
    """Return a field's path as text."""
    return ".".join(map(str, path))


def value_at(values: Any, path: FieldPath) -> Any:
    """Return the value at a path, or None if there is none."""
    for step in path:
        try:
            values = values[step]
        except (KeyError, IndexError, TypeError):
            return None
    return values


def untried_fields(old: Values, new: Values, omitted: Collection[FieldPath]) -> Iterator[str]:
    """Yield the omitted fields that differ. A node that comes or goes is tried, although not on its machine."""
    for path in omitted:
        is_other_node = path[0] == "nodes" and (path[1] in old["nodes"]) != (path[1] in new["nodes"])
        if value_at(old, path) != value_at(new, path) and not is_other_node:
            yield dotted(path)


def untried_files(old: Contents, new: Contents, omitted: Collection[FieldPath]) -> Iterator[str]:
    """Yield the fields whose files may have changed, and of which the twin does not get both versions."""
    before, after = (file_digests(contents) for contents in (old, new))
    prefixes = tuple(f"{dotted(path)}." for path in omitted)
    for field, row in after.items():
        # A new field has a new file, which the twin can read anywhere.
        is_changed = before[field]["digest"] != row["digest"] if field in before else DIGESTS not in old
        if is_changed and (row["is_outside"] or f"{field}.".startswith(prefixes)):
            yield f"the files of {field}"


def file_digests(contents: Contents) -> Mapping[str, Mapping[str, Any]]:
    """Return the digests in a version's files. Those that an earlier release stored have none."""
    return dict(json.loads(contents.get(DIGESTS, b"{}")))
