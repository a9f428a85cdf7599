"""Back up and restore the files of HDFS (cluster_cli/contract/stores.py). The arguments are paths to leave out."""

import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from typing import IO

from cluster_node.base import objects
from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.object_store import Entry
from cluster_node.hadoop import attributes, fsck, state, views
from cluster_node.hadoop.connections import SETTINGS
from cluster_node.hadoop.pages import HDFS, Page, read_bean
from cluster_node.hadoop.webhdfs import Client, HdfsError


class Contents:
    """The files and directories of HDFS. `entries` takes a snapshot, which lasts until the first change."""

    def __init__(self, *excluded: str) -> None:
        self.hdfs, self.excluded = Client(read_json(SETTINGS)), excluded
        self.views: dict[str, str] = {}
        self.open_files: set[str] = set()
        self.damaged_files: set[str] = set()
        self.is_writable = False

    def close(self) -> None:
        """Delete the snapshots."""
        self.hdfs.disconnect()  # a signal may have interrupted a request
        views.release(self.hdfs, self.views)

    def namenode(self) -> str:
        """Return the address of the active NameNode."""
        self.hdfs.status("")
        return self.hdfs.connection().host

    def in_safe_mode(self) -> bool:
        """Return whether HDFS takes no changes."""
        return bool(read_bean(self.namenode(), "namenode", "NameNodeInfo").get("Safemode"))

    def frozen(self, path: str) -> str:
        """Return a path within its snapshot, if there is one."""
        for folder, name in self.views.items():
            if f"{path}/".startswith(f"{folder}/"):
                return f"{folder}/.snapshot/{name}{path[len(folder) :]}"
        return path

    def entries(self) -> Iterator[Entry]:
        """Yield all entries."""
        views.release(self.hdfs, self.views)
        self.open_files, self.damaged_files = fsck.odd_files(self.namenode())
        if not self.in_safe_mode():
            views.take(self.hdfs, self.views)
        folders = [""]
        while folders:
            for status in self.hdfs.children(self.frozen(folder := folders.pop())):
                if (path := f"{folder}/{status['pathSuffix']}") not in self.excluded:
                    folders += [path] if status["type"] == "DIRECTORY" else []
                    yield self.entry(path, status)

    def entry(self, path: str, status: Page) -> Entry:
        """Return the entry for a row of a listing."""
        source, milliseconds = self.frozen(path), status["modificationTime"]
        # A change of the extended attributes shows in no listing, and in no time.
        metadata = attributes.listed(self.hdfs, source, status) | attributes.extended(self.hdfs, source)
        if status["type"] == "DIRECTORY":
            return Entry(path[1:], 0, " ".join(metadata.values()), milliseconds / 1000, True, metadata)
        # Neither the length nor the time of an open file shows its last writes.
        changed = time.time_ns() if path in self.open_files else milliseconds
        version = " ".join(map(str, (status["fileId"], changed, status["length"], *metadata.values())))
        is_damaged = path in self.damaged_files
        return Entry(path[1:], status["length"], version, milliseconds / 1000, False, metadata, is_damaged)

    def read(self, entry: Entry) -> tuple[Entry, IO[bytes]] | None:
        """Open a file. A snapshot lacks the last block of an open file, so such a file is read as it is now."""
        path = f"/{entry.name}"
        is_live = path in self.open_files and entry.version.startswith(f"{self.hdfs.status(path).get('fileId')} ")
        source = path if is_live else self.frozen(path)
        try:
            size, content = self.hdfs.open(source)
        except HdfsError as error:
            if error.kind == "FileNotFoundException" and source == path:
                return None
            raise
        return entry._replace(size=size), content

    def prepare_change(self) -> None:
        """Make HDFS writable. Raises RefusedError if a DataNode that is down may have the missing blocks."""
        views.release(self.hdfs, self.views)
        if self.is_writable:
            return
        if self.damaged_files:
            datanodes = state.datanodes(self.hdfs.settings, self.namenode())
            if down := [node for node, text in datanodes.items() if text is None]:
                raise RefusedError(
                    f"{len(self.damaged_files)} files lack blocks, which {', '.join(down)} may still have; "
                    "start or replace these DataNodes first"
                )
            if self.in_safe_mode():  # it would wait for the lost blocks forever
                run(HDFS, "dfsadmin", "-safemode", "leave")
        self.is_writable = True

    def write(self, entry: Entry, content: IO[bytes]) -> None:
        """Create or replace an entry. Only the superuser can read it until it has its attributes."""
        self.prepare_change()
        path, layout = f"/{entry.name}", {"blocksize", "replication"} & entry.metadata.keys()
        if entry.is_directory:
            self.hdfs.call("PUT", "MKDIRS", path, permission="700")
        else:
            self.hdfs.create(
                path, entry.size, content, permission="600", **{it: entry.metadata[it] for it in layout}
            )
        attributes.apply(self.hdfs, path, entry.metadata)
        self.hdfs.call("PUT", "SETTIMES", path, modificationtime=round(entry.modified * 1000))

    def delete(self, entry: Entry) -> None:
        """Delete an entry. A directory stays if it has excluded paths, later files, or users' snapshots."""
        self.prepare_change()
        try:
            self.hdfs.call("DELETE", "DELETE", f"/{entry.name}")
        except HdfsError as error:
            if error.kind not in ("PathIsNotEmptyDirectoryException", "SnapshotException"):
                raise


def main() -> int:
    """Execute the step that the command line names."""
    with ExitStack() as stack:
        return objects.run(lambda *excluded: stack.enter_context(closing(Contents(*excluded))))
