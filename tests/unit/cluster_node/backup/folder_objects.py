"""An object store for tests. Each object is a JSON file in a folder."""

import hashlib
import io
import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from cluster_node.base import objects
from cluster_node.base.object_store import Entry


class FolderStore:
    """The objects in a folder."""

    def __init__(self, folder: str) -> None:
        self.folder = Path(folder)

    def path(self, name: str) -> Path:
        return self.folder / hashlib.sha256(name.encode()).hexdigest()

    def entries(self) -> Iterator[Entry]:
        return (Entry(*json.loads(path.read_text())[0]) for path in self.folder.iterdir())

    def read(self, entry: Entry) -> tuple[Entry, IO[bytes]]:
        return entry, io.BytesIO(json.loads(self.path(entry.name).read_text())[1].encode())

    def write(self, entry: Entry, content: IO[bytes]) -> None:
        stored = entry._replace(modified=time.time(), version=str(time.time_ns()))
        self.path(entry.name).write_text(json.dumps([stored, content.read().decode()]))

    def delete(self, entry: Entry) -> None:
        self.path(entry.name).unlink(missing_ok=True)

    def put(self, name: str, text: str, *, damaged: bool = False) -> None:
        entry = Entry(name, len(text), "", 0, metadata={"type": f"of {name}"}, damaged=damaged)
        self.write(entry, io.BytesIO(text.encode()))

    def state(self) -> dict[str, object]:
        return {entry.name: (entry.metadata, self.read(entry)[1].read()) for entry in self.entries()}


def main() -> None:
    sys.exit(objects.run(FolderStore))
