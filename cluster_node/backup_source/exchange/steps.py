"""The steps of a restore on a database node. MariaDB and MySQL share these steps.

The "copy" is the restored backup that the node receives. The "note" is a JSON record that describes the restore in
progress.
"""

import json
import os
import pwd
import shutil
import subprocess
import sys
from contextlib import suppress
from typing import Any

from cluster_node.backup_source.exchange import service
from cluster_node.backup_source.exchange.data_directory import (
    ACCOUNT,
    RECEIVED_FILE,
    DataDirectory,
    directory_size,
)
from cluster_node.backup_source.exchange.engine import Engine
from cluster_node.base.commands import run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically

NOTE_FILE = "/var/lib/cluster/restore.json"
MIN_FREE_BYTES = 256 << 20  # space that must remain free after a copy was received


class Steps:
    """The steps, as methods. Their arguments come from the command line, so they are strings."""

    def __init__(self, engine: Engine, data: DataDirectory) -> None:
        self.engine, self.unit, self.data = engine, engine.unit, data

    def state(self) -> dict[str, Any]:
        """Return the state of the data and of the server.

        The result has the keys:
            note: The stored note about the restore, or None.
            data: The size of the server's data in bytes.
            room: The free space in bytes.
            running: Whether the server is running.
            unit: The state of the server's systemd unit.
            own: Whether the server's data came from the restored copy rather than from another node.
            coming: How many bytes of the restored copy have been received so far.
            incoming: Whether that copy is complete.
            before: Whether the data from before the restore is still kept.
            undone: Whether the data of an undone restore is still kept.
            moving: Whether data is partly moved aside.
            place: The directory for the data from before the restore.
            version: The version of the server.
        """
        data, state = self.data, service.unit_state(self.unit)
        incoming, previous = data.restore_path("incoming"), data.restore_path("before")
        return {
            "note": read_json(NOTE_FILE) if os.path.exists(NOTE_FILE) else None,
            "data": data.size(), "room": data.free_space(), "running": state == "active", "unit": state,
            "own": data.is_received(data.path) and self.engine.has_restored_data(),
            "coming": directory_size(incoming), "incoming": data.is_received(incoming),
            "before": os.path.isdir(previous), "undone": os.path.isdir(data.restore_path("undone")),
            "moving": any(os.path.isdir(data.restore_path(name) + ".part") for name in ("before", "undone")),
            "place": previous, "version": run(*self.engine.version_command).split()[2],
        }  # fmt: skip

    def store_note(self) -> None:
        """Read the note from standard input, and store it."""
        text = json.dumps(json.load(sys.stdin)) + "\n"
        os.makedirs(os.path.dirname(NOTE_FILE), exist_ok=True)
        write_atomically(NOTE_FILE, text)

    def check_space(self, nbytes: str) -> None:
        """Raise RefusedError if a copy of `nbytes` bytes does not fit on the disk.

        The space of a copy that was received earlier counts as free, because `receive` deletes that copy.
        """
        incoming = self.data.restore_path("incoming")
        free = self.data.free_space() + directory_size(incoming)
        shortfall = int(nbytes) + MIN_FREE_BYTES - free
        if shortfall > 0:
            raise RefusedError(
                f"free another {(shortfall >> 20) + 1} MB for {incoming}: the restored data needs "
                f"{int(nbytes) >> 20} MB and a reserve of {MIN_FREE_BYTES >> 20} MB, but {free >> 20} MB are free"
            )

    def receive(self) -> None:
        """Unpack a tar archive from standard input. tar runs as the server's account and cannot create devices."""
        folder, owner = self.data.restore_path("incoming"), pwd.getpwnam(ACCOUNT)
        shutil.rmtree(folder, ignore_errors=True)
        self.data.make_aside_folder()
        os.makedirs(folder, mode=0o700)
        os.chown(folder, owner.pw_uid, owner.pw_gid)
        result = subprocess.run(
            ["tar", "--extract", "--file=-"], cwd=folder, user=owner.pw_uid, group=owner.pw_gid, extra_groups=[],
            umask=0o027, check=False,
        )  # fmt: skip
        if result.returncode != 0:
            raise RefusedError("the received tar archive is incomplete or damaged")

    def mark_received(self, nbytes: str) -> None:
        """Mark the restored copy as complete. Raises RefusedError if it has fewer than `nbytes` bytes."""
        folder, owner = self.data.restore_path("incoming"), pwd.getpwnam(ACCOUNT)
        if (total := directory_size(folder)) < int(nbytes):
            raise RefusedError(f"{total} bytes were received, but {nbytes} were sent")
        for parent, folders, names in os.walk(folder):
            for name in (".", *folders, *names):
                os.chown(os.path.join(parent, name), owner.pw_uid, owner.pw_gid, follow_symlinks=False)
        os.sync()
        write_atomically(os.path.join(folder, RECEIVED_FILE), json.dumps({"bytes": total}))

    def stop(self) -> None:
        """Stop the server, and keep it from starting.

        A server that is waiting for its group ignores a stop request, so it is killed.
        """
        for helper in self.engine.helper_units():
            systemctl("disable", "--now", helper)
        if service.unit_state(self.unit) in ("activating", "deactivating"):
            systemctl("kill", "--signal=KILL", self.unit)
        systemctl("stop", self.unit)
        systemctl("reset-failed", self.unit)
        if (state := service.unit_state(self.unit)) not in ("inactive", "failed"):
            raise RefusedError(f"the server did not stop: its unit is {state}")
        systemctl("mask", self.unit)
        if (state := systemctl("is-enabled", self.unit).stdout.strip()) != "masked":
            raise RefusedError(f"the server cannot be kept from starting: its unit is {state}, not masked")

    def release(self) -> None:
        """Allow the server to start and to replicate."""
        for path in self.engine.replication_blockers():
            with suppress(FileNotFoundError):
                os.unlink(path)
        systemctl("unmask", self.unit)
        for helper in self.engine.helper_units():
            systemctl("enable", helper)

    def replace_data(self) -> dict[str, str]:
        """Replace the server's data with the restored copy."""
        self.refuse_running_server()
        return {"aside": self.data.replace()}

    def undo_replace(self) -> dict[str, str]:
        """Put the previous data back."""
        self.refuse_running_server()
        return {"aside": self.data.undo()}

    def write_position(self) -> None:
        """Read the position from standard input, and write it to files in the restored copy."""
        position, incoming = json.load(sys.stdin), self.data.restore_path("incoming")
        if not self.data.is_received(incoming):
            raise RefusedError("there is no complete restored copy")
        owner = pwd.getpwnam(ACCOUNT)
        for name, text in self.engine.position_files(position).items():
            path = os.path.join(incoming, name)
            write_atomically(path, text, 0o640)
            os.chown(path, owner.pw_uid, owner.pw_gid)

    def join(self) -> None:
        """Start the server, and do not wait until it is ready."""
        self.release()
        service.allow_start(self.unit)
        systemctl("start", "--no-block", self.unit)

    def delete_kept_data(self) -> None:
        """Delete all data that was moved aside, and the note."""
        self.data.delete_aside()
        self.release()
        with suppress(FileNotFoundError):
            os.unlink(NOTE_FILE)

    def refuse_running_server(self) -> None:
        """Raise RefusedError unless the server is stopped."""
        if (state := service.unit_state(self.unit)) not in ("inactive", "failed"):
            raise RefusedError(f"the server is {state}, but must be stopped")
