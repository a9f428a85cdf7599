"""Change a topology file without losing its comments and formatting."""

import os
import tempfile
from collections.abc import Iterable, Mapping
from difflib import unified_diff
from io import StringIO
from itertools import groupby
from pathlib import Path
from typing import Any

from ruamel.yaml import YAML
from ruamel.yaml.comments import CommentedMap, CommentedSeq

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.render.load import content, parse
from cluster_cli.topology.ranges import as_range, expand

INDENTATIONS = ((2, 4, 2), (2, 2, 0), (4, 4, 2), (4, 6, 4))  # indentation of maps, of lists, of the dash in a list


def revoke(path: Path, entries: Iterable[str]) -> None:
    """Add entries to access.revoked. Raises ClusterError if that fails; the file then stays unchanged."""
    path = Path(os.path.realpath(path))
    old_text = content(path)
    yaml, tree = round_trip(old_text)
    access = tree.setdefault("access", CommentedMap())
    revoked = access.setdefault("revoked", CommentedSeq())
    revoked.extend(entries)
    new_text = leading_blank_lines(old_text) + to_yaml(yaml, tree)
    parse(new_text, path)
    replace(path, new_text)


def exchange(path: Path, node: str, spare: str) -> str:
    """Swap a node of a database with a spare node, and return the changed lines as a diff.

    Raises ClusterError if the result would not be a valid topology; the file then stays unchanged.
    """
    path = Path(os.path.realpath(path))
    old_text = content(path)
    yaml, tree = round_trip(old_text)
    seen: set[int] = set()  # an alias and its anchor are the same list
    for database in tree["databases"].values():
        for names in (database.get(key) for key in ("nodes", "spares", "delayed")):
            if names is not None and id(names) not in seen:
                seen.add(id(names))
                exchange_names(names, {node: spare, spare: node})
    new_text = leading_blank_lines(old_text) + to_yaml(yaml, tree)
    parse(new_text, path)
    replace(path, new_text)
    return difference(old_text, new_text, path.name)


def difference(old_text: str, new_text: str, name: str) -> str:
    """Return the changed lines as a diff of the file `name`."""
    return "\n".join(unified_diff(old_text.splitlines(), new_text.splitlines(), name, name, n=0, lineterm=""))


def exchange_names(names: CommentedSeq | CommentedMap, other: Mapping[str, str]) -> None:
    """Replace names in a list or in the keys of a map, keeping the order. `other` maps old names to new ones."""
    if isinstance(names, CommentedSeq):
        for i in reversed(range(len(names))):
            names[i], *more = exchanged(str(names[i]), other)
            for number, name in enumerate(more, i + 1):
                names.insert(number, name)
        return
    position = 0
    for name, value in list(names.items()):
        new_names = exchanged(name, other)
        if new_names != [name]:
            comment = names.ca.items.pop(name, None)
            del names[name]
            for number, new_name in enumerate(new_names, position):
                names.insert(number, new_name, value)
            if comment:
                names.ca.items[new_names[-1]] = comment
        position += len(new_names)


def exchanged(text: str, other: Mapping[str, str]) -> list[str]:
    """Return the entries that replace one name or range. A range is split around a name that changes."""
    if other.keys().isdisjoint(expand(text)):
        return [text]
    runs = groupby(expand(text), key=lambda name: name in other)
    return [
        entry
        for changes, run in runs
        for entry in ([other[name] for name in run] if changes else as_range(list(run)))
    ]


def leading_blank_lines(text: str) -> str:
    """Return the blank lines at the beginning of a file, which the YAML writer would omit."""
    return text[: len(text) - len(text.lstrip("\n"))]


def round_trip(text: str) -> tuple[YAML, Any]:
    """Return a YAML writer with the formatting of the file, and the file as a tree with comments."""
    text = text.removeprefix(leading_blank_lines(text))
    for indentation in INDENTATIONS:
        yaml = writer(indentation)
        tree = yaml.load(text)
        if to_yaml(yaml, tree) == text:
            break
    else:
        yaml = writer(INDENTATIONS[0])
    return yaml, yaml.load(text)


def writer(indentation: tuple[int, int, int]) -> YAML:
    """Return a YAML writer that keeps quotes and long lines."""
    yaml = YAML()
    yaml.preserve_quotes = True
    yaml.width = 4096
    yaml.indent(mapping=indentation[0], sequence=indentation[1], offset=indentation[2])
    return yaml


def to_yaml(yaml: YAML, tree: Any) -> str:
    """Return a tree as YAML text."""
    text = StringIO()
    yaml.dump(tree, text)
    return text.getvalue()


def replace(path: Path, text: str) -> None:
    """Replace the file atomically, and keep its mode."""
    draft = ""
    try:
        handle, draft = tempfile.mkstemp(prefix=".topology-", dir=path.parent)
        with os.fdopen(handle, "w", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        Path(draft).chmod(path.stat().st_mode & 0o7777)
        Path(draft).rename(path)
    except OSError as error:
        if draft:
            Path(draft).unlink(missing_ok=True)
        raise ClusterError(
            f"{path} cannot be written",
            why=error.strerror or str(error),
            hint="nothing was changed",
            code=Exit.USAGE,
        ) from None
