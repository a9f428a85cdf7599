"""Send this node's files, objects and service snapshots to backup nodes.

/files?set=NAME&run=ID returns a tar archive of what the topology lists under NAME. If the archive is incomplete,
the response ends without its final chunk, so that the client can detect the failure. The request can have a JSON
document with one of these keys:

  since   the versions of a full backup; the archive then has only the changes (see base/changes.py)
  only    the names of the entries to send

/sent?run=ID then returns, once, what was sent or why the archive is incomplete.

This program changes no data and has no access to the backup repository.
"""

import os
import sys
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from tempfile import TemporaryDirectory
from threading import Lock
from typing import Any

from cluster_node.backup_files import mount_table, patterns
from cluster_node.backup_files.trees import TEMP_DIR, Files, Tree, listed_objects, tar_members
from cluster_node.base import changes, snapshots
from cluster_node.base.commands import run
from cluster_node.base.copy_server import RequestHandler, serve
from cluster_node.base.errors import RefusedError
from cluster_node.base.mounts import is_mount_point
from cluster_node.base.tar_members import Member, archive, tree_order

SETTINGS_FILE = "/etc/cluster/backup-files.json"
OUTSIDE_SANDBOX = ("systemd-run", "--quiet", "--wait", "--pipe", "--collect", "--", "sh", "-c")
Document = dict[str, Any]
view_locks: dict[str, Lock] = {}
reports: dict[str, Document] = {}


class FilesHandler(RequestHandler):
    """The handler of a request for a file set."""

    server_version = "backup-files"

    def respond(self, path: str, parameters: Mapping[str, str]) -> None:
        """Send the files of a set, a snapshot, or the report on an earlier request."""
        name, run_id, request = parameters.get("set", ""), parameters.get("run", ""), self.read_body()
        if path == "/sent" and run_id in reports:
            self.send_json(200, reports.pop(run_id))
        elif path == "/files" and name in self.settings["sets"]:
            self.send_set(name, request, run_id)
        else:
            why = "has no file set with that name" if path == "/files" else "does not know this backup"
            self.send_json(404, {"why": f"this node {why}"})

    def send_set(self, name: str, request: Document, run_id: str) -> None:
        """Send an archive, and keep the report on it."""
        report: Document = {}
        try:
            with ExitStack() as stack:
                chunks = archive(selected_members(stack, self.settings, name, request, report))

                def finish() -> bool:
                    stack.close()
                    reports.update({run_id: report} if run_id else {})
                    return True

                self.send_stream(chunks, finish)
        except (OSError, RefusedError) as error:
            if not self.has_responded:
                self.send_json(409, {"why": str(error)})
                return
            print(f"{name}: {error}", file=sys.stderr)
            reports.update({run_id: {"why": str(error)}} if run_id else {})


def selected_members(
    stack: ExitStack, settings: Mapping[str, Any], name: str, request: Document, report: Document
) -> Iterator[Member]:
    """Return the members of a set's archive, which can be read until `stack` is closed. Raises RefusedError."""
    if program := settings["programs"].get(name):
        folder = stack.enter_context(TemporaryDirectory(dir=TEMP_DIR))
        snapshots.run(program, "write", folder)
        return tar_members(["--sort=name", f"--directory={folder}"], sorted(os.listdir(folder)))
    if source := settings["objects"].get(name):
        objects, known = stack.enter_context(listed_objects(**source)), request.get("since", {})
        damaged = [name for name, entry in objects.entries.items() if entry.damaged and name not in known]
        report["left_out"] = f"damaged objects: {', '.join(damaged)}" if damaged else ""
        return wanted_members(objects, request, report)
    mount, excludes = settings["mounts"].get(name), settings["excludes"].get(name, ())
    refuse_unmounted(mount)
    paths = patterns.select_paths(settings["sets"][name], excludes)
    view = None if "only" in request else settings["views"].get(name)
    files = Files(paths, excludes, stack.enter_context(opened_view(name, view)) if view else "")
    selected = wanted_members(files, request, report)
    stack.callback(refuse_unmounted, mount)  # otherwise, all files that were not yet read would count as deleted
    mounts = mount_table.mounts_below(paths[0]) if view else files.mounts
    covered = [*settings["other_mounts"], *(path for paths in settings["sets"].values() for path in paths)]
    if missing := ", ".join(mount_table.uncovered(mounts, excludes, covered)):
        report["left_out"] = f"what is mounted at {missing}; add that to `exclude`, or to `backup.files`"
    return selected


def refuse_unmounted(mount: str | None) -> None:
    """Raise RefusedError if a set needs a file system that is not mounted, or that has failed."""
    if mount and not is_mount_point(mount):
        raise RefusedError(f"{mount} is not mounted here")


@contextmanager
def opened_view(name: str, view: Mapping[str, str]) -> Iterator[str]:
    """Make the system's snapshot of a directory, yield its path, and remove it."""
    with view_locks.setdefault(name, Lock()):
        run(*OUTSIDE_SANDBOX, view["remove"].replace("$", "$$"))
        try:
            run(*OUTSIDE_SANDBOX, view["create"].replace("$", "$$"))
            yield view["path"]
        finally:
            run(*OUTSIDE_SANDBOX, view["remove"].replace("$", "$$"))


def wanted_members(tree: Tree, request: Document, report: Document) -> Iterator[Member]:
    """List a tree, and return the members that a request asks for. `report` is complete after the last one."""
    versions, known = tree.versions(), request.get("since", {})
    names = [name for name in request.get("only", versions) if versions.get(name) not in (None, known.get(name))]
    kept = known.keys() & versions.keys()

    def send() -> Iterator[Member]:
        sent = {}
        if "since" in request:
            yield changes.deletions(sorted(known.keys() - kept))
        for member in tree.members(sorted(names, key=tree_order)):
            sent[member.name] = versions[member.name]
            yield member
        report.update(entries=len(kept | sent.keys()), size=tree.size, versions={} if "since" in request else sent)

    return send()


def main() -> None:
    """Serve requests until the service stops."""
    serve(SETTINGS_FILE, FilesHandler)
