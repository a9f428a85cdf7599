"""The steps of a program that backs up and restores an `ObjectStore`.

  send ARGUMENTS                 print each entry as a line of JSON, and an empty line; then write a tar archive
                                 of the entries whose names are in the JSON list on stdin
  write NAMES ARGUMENTS < TAR    create or replace the archive's entries, and list them in the file NAMES
  trim NAMES TIME ARGUMENTS      delete the entries that the file does not list, and that are older than TIME

A step that fails exits with the code 1, and its last line on stderr gives the reason.
"""

import io
import json
import signal
import sys
import tarfile
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing
from pathlib import PurePosixPath
from typing import IO

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.object_store import Entry, ObjectStore
from cluster_node.base.tar_members import CHUNK_SIZE, END, tree_order

FIELD = "comment"  # the field of the extended header that has the entry; tar ignores it
THREADS = 8
UNUSABLE_PARTS = ("", ".", "..")
Opened = tuple[Entry, IO[bytes]] | None


def run(make_store: Callable[..., ObjectStore]) -> int:
    """Run the step in the command line, and return the exit code."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("it was stopped"))
    try:
        match sys.argv[1:]:
            case ["send", *arguments]:
                send(make_store(*arguments), sys.stdin.buffer, sys.stdout.buffer)
            case ["write", names, *arguments]:
                write_atomically(names, json.dumps(read_archive(make_store(*arguments), sys.stdin.buffer)), 0o600)
            case ["trim", names, before, *arguments]:
                trim(make_store(*arguments), set(read_json(names)), float(before))
            case _:
                raise RefusedError("the steps are send, write and trim")
    except (OSError, RefusedError, tarfile.TarError) as error:
        print(" ".join(str(error).split()), file=sys.stderr)
        return 1
    return 0


def send(store: ObjectStore, source: IO[bytes], target: IO[bytes]) -> None:
    """List the entries, each after its name in the archive. Then write an archive of those that are requested."""
    entries = {member_name(entry.name): entry for entry in store.entries()}
    target.writelines(json.dumps([name, *entry]).encode() + b"\n" for name, entry in entries.items())
    target.write(b"\n")
    target.flush()
    write_archive(store, (entries[name] for name in json.load(source) if not entries[name].damaged), target)


def member_name(name: str) -> str:
    """Return a name as a safe relative path. Different names give different paths."""
    parts = name.replace("%", "%25").replace("\0", "%00").split("/")
    return "/".join(f"%{part}" if part in UNUSABLE_PARTS else part for part in parts)


def write_archive(store: ObjectStore, entries: Iterable[Entry], target: IO[bytes]) -> None:
    """Write an archive of the entries that still exist."""
    for entry, content in filter(None, opened_ahead(store, entries)):
        info = tarfile.TarInfo(member_name(entry.name))
        info.mtime, info.pax_headers = entry.modified, {FIELD: json.dumps(entry)}
        info.type, info.mode = (tarfile.DIRTYPE, 0o700) if entry.is_directory else (tarfile.REGTYPE, 0o600)
        info.size = left = 0 if entry.is_directory else entry.size
        target.write(info.tobuf(tarfile.PAX_FORMAT))
        with closing(content):
            while left:
                if not (chunk := content.read(min(left, CHUNK_SIZE))):
                    raise RefusedError(f"{entry.name} ends {left} bytes early")
                left -= target.write(chunk)
        target.write(bytes(-info.size % tarfile.BLOCKSIZE))
    target.write(END)
    target.flush()


def opened_ahead(store: ObjectStore, entries: Iterable[Entry]) -> Iterator[Opened]:
    """Yield each entry with its content. Small ones are fetched in parallel, because a request takes most time."""
    pending: deque[Future[Opened]] = deque()
    with ThreadPoolExecutor(THREADS) as pool:
        for entry in entries:
            is_large = entry.size > CHUNK_SIZE
            while pending and (is_large or len(pending) > 2 * THREADS):
                yield pending.popleft().result()
            if is_large:
                yield store.read(entry)
            else:
                pending.append(pool.submit(fetch, store, entry))
        yield from (future.result() for future in pending)


def fetch(store: ObjectStore, entry: Entry) -> Opened:
    """Return a small entry with its content in memory."""
    if entry.is_directory:
        return entry, io.BytesIO()
    if (opened := store.read(entry)) is None or opened[0].size > CHUNK_SIZE:
        return opened
    with closing(opened[1]) as content:
        return opened[0], io.BytesIO(content.read())


def read_archive(store: ObjectStore, source: IO[bytes]) -> list[str]:
    """Put an archive's entries into the store, and return their names."""
    present, names = {entry.name: entry for entry in store.entries()}, []
    with tarfile.open(fileobj=source, mode="r|") as tar:
        while info := tar.next():
            tar.members.clear()  # type: ignore[attr-defined]  # tarfile keeps every member, even of a stream
            if FIELD not in info.pax_headers:
                raise RefusedError(f"the backup has files such as {info.name}, and no objects")
            entry = Entry(*json.loads(info.pax_headers[FIELD]))
            old = present.get(entry.name)
            if old and old.is_directory != entry.is_directory:
                delete_all(store, [each for name, each in present.items() if is_within(name, entry.name)])
            if (
                entry.is_directory
                or not old
                or old.damaged
                or (old.version, old.size) != (entry.version, entry.size)
            ):
                store.write(entry, tar.extractfile(info) or io.BytesIO())
            names.append(entry.name)
    while source.read(CHUNK_SIZE):
        pass
    return names


def is_within(name: str, directory: str) -> bool:
    """Return whether a name is that of a directory, or of something in it."""
    return f"{name}/".startswith(f"{directory}/")


def trim(store: ObjectStore, restored: set[str], before: float) -> None:
    """Delete what was not restored. Entries from after the time `before` stay, because no backup has them."""
    others = [entry for entry in store.entries() if entry.name not in restored]
    recent = {entry.name for entry in others if entry.modified >= before and not entry.is_directory}
    needed = {str(parent) for name in recent for parent in PurePosixPath(name).parents}
    delete_all(store, [entry for entry in others if entry.name not in (needed if entry.is_directory else recent)])


def delete_all(store: ObjectStore, entries: Iterable[Entry]) -> None:
    """Delete entries, each directory after its content."""
    for entry in sorted(entries, key=lambda entry: tree_order(entry.name), reverse=True):
        store.delete(entry)
