"""What a service implements so that its objects are backed up (see cluster_cli/contract/stores.py)."""

from collections.abc import Iterable, Mapping
from typing import IO, NamedTuple, Protocol


class Entry(NamedTuple):
    """An object or a directory.

    Attributes:
        name: The key, or the path without a leading slash.
        size: The length of the content in bytes.
        version: Any text that changes if the content or the metadata changes, such as an ETag and a time.
        modified: The time of the last change of the content, in seconds since 1970.
        metadata: What a restore needs besides the content, such as the content type or the owner.
        damaged: Whether the content is lost, although the entry is listed. A backup does not read it, and a
            restore writes it again.
    """

    name: str
    size: int
    version: str
    modified: float
    is_directory: bool = False
    metadata: Mapping[str, str] = {}
    damaged: bool = False


class ObjectStore(Protocol):
    """A tree of objects. A method that fails raises RefusedError or OSError. Several threads call `read`.

    A process has one store, and calls `entries` before any other method. It ends by SystemExit if it is stopped.
    """

    def entries(self) -> Iterable[Entry]:
        """Return all entries, in any order. The metadata of an object can be left to `read`."""

    def read(self, entry: Entry) -> tuple[Entry, IO[bytes]] | None:
        """Open an object; None if it is gone. At least `size` bytes of the returned entry can be read."""

    def write(self, entry: Entry, content: IO[bytes]) -> None:
        """Create or replace an entry, with its metadata. A directory is written before what it contains."""

    def delete(self, entry: Entry) -> None:
        """Delete an entry, if it exists. A directory is deleted after what it contains."""
