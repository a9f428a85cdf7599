"""The steps of a restore on this node that both engines have in common."""

import json
import os
import pwd
import shutil
import subprocess
import sys
from contextlib import suppress
from typing import Any

from cluster_node.backup_source.exchange import service
from cluster_node.backup_source.exchange.data_directory import ACCOUNT, RECEIVED, DataDirectory, size
from cluster_node.backup_source.exchange.engine import Engine
from cluster_node.base.commands import run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically

NOTE = "/var/lib/cluster/restore.json"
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
            own: Whether the server's data came from the restore, and not from another node.
            coming: The size of the restored copy that was received so far, in bytes.
            incoming: Whether that copy is complete.
            before: Whether the data from before the restore is kept.
            undone: Whether the data of an undone restore is kept.
            moving: Whether data is partly moved aside.
            place: The directory for the data from before the restore.
            version: The version of the server.
        """
        data, state = self.data, service.state(self.unit)
        incoming, previous = data.beside("incoming"), data.beside("before")
        return {
            "note": read_json(NOTE) if os.path.exists(NOTE) else None,
            "data": data.size(), "room": data.free_space(), "running": state == "active", "unit": state,
            "own": data.is_received(data.path) and self.engine.has_restored_data(),
            "coming": size(incoming), "incoming": data.is_received(incoming),
            "before": os.path.isdir(previous), "undone": os.path.isdir(data.beside("undone")),
            "moving": any(os.path.isdir(data.beside(name) + ".part") for name in ("before", "undone")),
            "place": previous, "version": run(*self.engine.version_command).split()[2],
        }  # fmt: skip

    def note(self) -> None:
        """Read the note from standard input, and store it."""
        text = json.dumps(json.load(sys.stdin)) + "\n"
        os.makedirs(os.path.dirname(NOTE), exist_ok=True)
        write_atomically(NOTE, text)

    def room(self, count: str) -> None:
        """Raise RefusedError if a copy of `count` bytes does not fit. An earlier copy's space counts as free."""
        incoming = self.data.beside("incoming")
        free = self.data.free_space() + size(incoming)
        missing = int(count) + MIN_FREE_BYTES - free
        if missing > 0:
            raise RefusedError(
                f"free another {(missing >> 20) + 1} MB for {incoming}: the restored data needs "
                f"{int(count) >> 20} MB and a reserve of {MIN_FREE_BYTES >> 20} MB, but {free >> 20} MB are free"
            )

    def receive(self) -> None:
        """Unpack a tar file from standard input. tar runs as the server's account, so it creates no devices."""
        folder, owner = self.data.beside("incoming"), pwd.getpwnam(ACCOUNT)
        shutil.rmtree(folder, ignore_errors=True)
        self.data.make_aside_folder()
        os.makedirs(folder, mode=0o700)
        os.chown(folder, owner.pw_uid, owner.pw_gid)
        done = subprocess.run(
            ["tar", "--extract", "--file=-"], cwd=folder, user=owner.pw_uid, group=owner.pw_gid, extra_groups=[],
            umask=0o027, check=False,
        )  # fmt: skip
        if done.returncode != 0:
            raise RefusedError("the received tar is incomplete or damaged")

    def received(self, count: str) -> None:
        """Mark the restored copy as complete. Raises RefusedError if it has fewer than `count` bytes."""
        folder, owner = self.data.beside("incoming"), pwd.getpwnam(ACCOUNT)
        if (total := size(folder)) < int(count):
            raise RefusedError(f"{total} bytes were received, but {count} were sent")
        for parent, folders, names in os.walk(folder):
            for name in (".", *folders, *names):
                os.chown(os.path.join(parent, name), owner.pw_uid, owner.pw_gid, follow_symlinks=False)
        os.sync()
        write_atomically(os.path.join(folder, RECEIVED), json.dumps({"bytes": total}))

    def stop(self) -> None:
        """Stop the server and prevent its start. A server that waits for its group ignores a stop, so kill it."""
        for helper in self.engine.helpers():
            systemctl("disable", "--now", helper)
        if service.state(self.unit) in ("activating", "deactivating"):
            systemctl("kill", "--signal=KILL", self.unit)
        systemctl("stop", self.unit)
        systemctl("reset-failed", self.unit)
        if (state := service.state(self.unit)) not in ("inactive", "failed"):
            raise RefusedError(f"the server does not stop: it is {state}")
        systemctl("mask", self.unit)
        if (state := systemctl("is-enabled", self.unit).stdout.strip()) != "masked":
            raise RefusedError(f"the start of the server cannot be prevented: its unit is {state}")

    def release(self) -> None:
        """Allow the server to start and to replicate."""
        for path in self.engine.start_barriers():
            with suppress(FileNotFoundError):
                os.unlink(path)
        systemctl("unmask", self.unit)
        for helper in self.engine.helpers():
            systemctl("enable", helper)

    def put(self) -> dict[str, str]:
        """Replace the data."""
        self.refuse_running_server()
        return {"aside": self.data.replace()}

    def back(self) -> dict[str, str]:
        """Put the previous data back."""
        self.refuse_running_server()
        return {"aside": self.data.undo()}

    def write_position(self) -> None:
        """Read the position from standard input, and write it to files in the restored copy."""
        position, incoming = json.load(sys.stdin), self.data.beside("incoming")
        if not self.data.is_received(incoming):
            raise RefusedError("there is no complete restored copy")
        owner = pwd.getpwnam(ACCOUNT)
        for name, text in self.engine.position_files(position).items():
            path = os.path.join(incoming, name)
            write_atomically(path, text, 0o640)
            os.chown(path, owner.pw_uid, owner.pw_gid)

    def join(self) -> None:
        """Start the server, and do not wait for it."""
        self.release()
        service.allow_start(self.unit)
        systemctl("start", "--no-block", self.unit)

    def forget(self) -> None:
        """Delete all data that was moved aside, and the note."""
        self.data.delete_aside()
        self.release()
        with suppress(FileNotFoundError):
            os.unlink(NOTE)

    def refuse_running_server(self) -> None:
        """Raise RefusedError if the server runs."""
        if (state := service.state(self.unit)) not in ("inactive", "failed"):
            raise RefusedError(f"its server is {state}")
