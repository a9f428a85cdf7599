"""Edits of an example that could lose data or work. The file edits/SERVICE.yml lists them, by example:

    caches:
      - {set: {caches.sessions.memory: 32m}, asks: caches.sessions.memory}
      - {rename: {caches.sessions: other}, asks: caches.sessions, undo: true}
      - {set: {caches.sessions.memory: 128m}, keeps: true}

An edit has any of `set`, `rename` and `remove` (a list of paths), and one result:

asks     `plan` names this field, and `up` changes nothing without consent. With `undo`, the edit is also accepted,
         and then the old topology is put back.
refuses  `up` refuses, and its message has this text. No consent changes that.
keeps    `up` applies the edit without a question, and the data stays. Then the old topology is put back.

`work` has shell commands for one `node`: `start` begins work, `check` succeeds while that work is intact, and
`end` cleans up. `live: true` says that only the running service shows the result, and not the declared holdings.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

FOLDER = Path(__file__).with_name("edits")


@dataclass(frozen=True)
class Edit:
    set: Mapping[str, Any] = field(default_factory=dict)
    rename: Mapping[str, str] = field(default_factory=dict)
    remove: Sequence[str] = ()
    asks: str = ""
    refuses: str = ""
    keeps: bool = False
    undo: bool = False
    live: bool = False
    work: Mapping[str, str] = field(default_factory=dict)

    def __str__(self) -> str:
        return "; ".join(f"{key} {value}" for key in ("set", "rename", "remove") if (value := getattr(self, key)))

    def applied_to(self, text: str) -> str:
        """Return the text of a topology with this edit."""
        document = yaml.safe_load(text)
        for path, name in self.rename.items():
            parent, key = locate(document, path)
            entries = {name if old == key else old: value for old, value in parent.items()}
            assert key in parent, path
            parent.clear()
            parent.update(entries)
        for path in self.remove:
            parent, key = locate(document, path)
            del parent[key]
        for path, value in self.set.items():
            parent, key = locate(document, path)
            parent[key] = value
        return yaml.safe_dump(document, sort_keys=False)


def locate(document: dict[str, Any], path: str) -> tuple[Any, Any]:
    """Return the map or list that has the field at a dotted path, and the field's key. Missing maps are added."""
    *outer, last = path.split(".")
    parent: Any = document
    for key in outer:
        parent = parent[int(key)] if isinstance(parent, list) else parent.setdefault(key, {})
    return parent, int(last) if isinstance(parent, list) else last


def edits_by_example(service: str) -> dict[str, list[Edit]]:
    path = FOLDER / f"{service}.yml"
    listed = yaml.safe_load(path.read_text()) if path.exists() else {}
    return {example: [Edit(**row) for row in rows] for example, rows in listed.items()}
