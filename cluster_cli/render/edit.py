"""Change a topology file without losing its comments and formatting."""

import os
import tempfile
from collections.abc import Callable, Iterable, Mapping
from difflib import unified_diff
from io import StringIO
from itertools import groupby
from pathlib import Path
from typing import Any

from ruamel.yaml import YAML
from ruamel.yaml.comments import CommentedMap, CommentedSeq

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import read_text
from cluster_cli.render.load import parse
from cluster_cli.render.overrides import edit_own_file
from cluster_cli.topology.ranges import as_range, expand

# The indentation styles to try. Each has the indentation of maps, of lists, and of the dash in a list.
INDENTATIONS = ((2, 4, 2), (2, 2, 0), (4, 4, 2), (4, 6, 4))


def revoke(path: Path, entries: Iterable[str]) -> None:
    """Add entries to access.revoked. Raises ClusterError if that fails; the file then stays unchanged."""

    def change(tree: Any) -> None:
        tree.setdefault("access", CommentedMap()).setdefault("revoked", CommentedSeq()).extend(entries)

    change_file(path, change)


def swap_with_spare(path: Path, node: str, spare: str) -> str:
    """Swap the names of a database node and a spare node under `databases`. Return the changed lines as a diff.

    Raises ClusterError if the result would not be a valid topology; the file then stays unchanged.
    """

    def change(tree: Any) -> None:
        seen: set[int] = set()  # an alias and its anchor are the same list, which must be changed only once
        for database in tree["databases"].values():
            for names in (database.get(key) for key in ("nodes", "spares", "delayed")):
                if names is not None and id(names) not in seen:
                    seen.add(id(names))
                    rename_entries(names, {node: spare, spare: node})

    return change_file(path, change)


def change_file(path: Path, change: Callable[[Any], None]) -> str:
    """Let `change` alter the parsed topology, and write the result if it is valid. Return the diff."""

    def edit(text: str) -> str:
        yaml, tree = load_round_trip(text)
        change(tree)
        return leading_blank_lines(text) + to_yaml(yaml, tree)

    real_path = Path(os.path.realpath(path))
    old_text = read_text(real_path)
    new_text = edit_own_file(old_text, path, edit)
    parse(new_text, path)
    replace_file(real_path, new_text)
    return format_diff(old_text, new_text, real_path.name)


def format_diff(old_text: str, new_text: str, name: str) -> str:
    """Return the changed lines as a diff of the file `name`."""
    return "\n".join(unified_diff(old_text.splitlines(), new_text.splitlines(), name, name, n=0, lineterm=""))


def rename_entries(names: CommentedSeq | CommentedMap, renames: Mapping[str, str]) -> None:
    """Replace names in a list or in the keys of a map, keeping the order. `renames` maps old to new names."""
    if isinstance(names, CommentedSeq):
        for i in reversed(range(len(names))):
            names[i], *extra_names = renamed_entries(str(names[i]), renames)
            for number, name in enumerate(extra_names, i + 1):
                names.insert(number, name)
        return
    position = 0
    for name, value in list(names.items()):
        new_names = renamed_entries(name, renames)
        if new_names != [name]:
            comment = names.ca.items.pop(name, None)
            del names[name]
            for number, new_name in enumerate(new_names, position):
                names.insert(number, new_name, value)
            if comment:
                names.ca.items[new_names[-1]] = comment
        position += len(new_names)


def renamed_entries(text: str, renames: Mapping[str, str]) -> list[str]:
    """Return the entries that result from applying `renames` to `text`, which is a node name or a range of names.

    If a range contains a renamed node, the range is split into the names before it, the new name and the rest.
    """
    if renames.keys().isdisjoint(expand(text)):
        return [text]
    runs = groupby(expand(text), key=lambda name: name in renames)
    return [
        entry
        for is_renamed, run in runs
        for entry in ([renames[name] for name in run] if is_renamed else as_range(list(run)))
    ]


def leading_blank_lines(text: str) -> str:
    """Return the blank lines at the beginning of a file, which the YAML writer would omit."""
    return text[: len(text) - len(text.lstrip("\n"))]


def load_round_trip(text: str) -> tuple[YAML, Any]:
    """Return a YAML writer that matches the file's formatting, and the parsed file including its comments."""
    text = text.removeprefix(leading_blank_lines(text))
    for indentation in INDENTATIONS:
        yaml = make_writer(indentation)
        tree = yaml.load(text)
        if to_yaml(yaml, tree) == text:
            break
    else:
        yaml = make_writer(INDENTATIONS[0])
    return yaml, yaml.load(text)


def make_writer(indentation: tuple[int, int, int]) -> YAML:
    """Return a YAML writer that preserves quotes and does not wrap long lines."""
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


def replace_file(path: Path, text: str) -> None:
    """Replace the file atomically, and keep its mode."""
    temp_path = ""
    try:
        handle, temp_path = tempfile.mkstemp(prefix=".topology-", dir=path.parent)
        with os.fdopen(handle, "w", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        Path(temp_path).chmod(path.stat().st_mode & 0o7777)
        Path(temp_path).rename(path)
    except OSError as error:
        if temp_path:
            Path(temp_path).unlink(missing_ok=True)
        raise ClusterError(
            f"{path} cannot be written",
            why=error.strerror or str(error),
            hint="nothing was changed",
            code=Exit.USAGE,
        ) from None
