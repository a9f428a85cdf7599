"""Read and edit the configuration files that the server and Sentinel also rewrite at run time.

This module changes a file only while the process that uses the file is stopped. The module keeps only the lines in
which the process recorded its state, such as the current primary. It drops all other lines, because a line written
by Redis can be invalid for Valkey, or vice versa. No settings are lost that way, because the Ansible role writes
them to other files.
"""

import os
import pwd
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from cluster_node.base.files import write_atomically
from cluster_node.redis.settings import Settings

SERVER_FILE, SENTINEL_FILE = "server.conf", "sentinel.conf"
SNAPSHOT, LOG_FOLDER = "dump.rdb", "appendonlydir"  # where the server stores its data
OLD_LOG = "appendonly.aof"  # the append-only log before Redis 7
APPEND_ONLY = "appendonly "  # the directive that turns the append-only log on or off
PRIORITY, NEVER_PROMOTE = "replica-priority", 0  # a replica starts with this value (see priority.py)
# The directives in which Sentinel records its state.
STATE_DIRECTIVES = (
    "myid",
    "monitor",
    "config-epoch",
    "leader-epoch",
    "current-epoch",
    "known-replica",
    "known-sentinel",
)


def read_lines(path: Path) -> list[str]:
    """Return the lines of a file, or an empty list if the file does not exist."""
    return path.read_text(encoding="utf-8").splitlines() if path.exists() else []


def data_files(folder: str | Path) -> dict[Path, int]:
    """Return the inode of each file in which a server stores its data, by its path relative to `folder`."""
    paths = (
        *Path(folder).glob(SNAPSHOT),
        *Path(folder).glob(OLD_LOG),
        *Path(folder, LOG_FOLDER).glob("*"),
    )
    inodes = {}
    for path in paths:
        with suppress(FileNotFoundError):  # the server has just deleted it
            inodes[path.relative_to(folder)] = path.stat().st_ino
    return inodes


def has_append_only_file(settings: Settings) -> bool:
    """Return whether a complete append-only log exists.

    If the log is turned on but does not exist, the server starts without any data.
    """
    folder = Path(settings.state)
    return any((folder / LOG_FOLDER).glob("*.manifest")) or (folder / OLD_LOG).exists()


def is_log_newer(settings: Settings) -> bool:
    """Return whether a complete append-only log was written after the snapshot."""
    log, snapshot = Path(settings.state, LOG_FOLDER), Path(settings.state, SNAPSHOT)
    saved_at = snapshot.stat().st_mtime_ns if snapshot.exists() else 0
    return any(log.glob("*.manifest")) and any(path.stat().st_mtime_ns > saved_at for path in log.iterdir())


def write_lines(settings: Settings, path: Path, lines: Iterable[str]) -> None:
    """Replace a file. The server's account becomes the owner, because the server also rewrites the file."""
    account = pwd.getpwnam(settings.engine)
    path.parent.mkdir(mode=0o750, parents=True, exist_ok=True)
    os.chown(path.parent, account.pw_uid, account.pw_gid)
    write_atomically(path, "".join(f"{line}\n" for line in lines), 0o640)
    os.chown(path, account.pw_uid, account.pw_gid)


def server_lines(lines: Sequence[str], settings: Settings, primary: str) -> list[str]:
    """Return the server's new configuration lines. If `primary` is another server, they include `replicaof`."""
    kept = [line for line in lines if line.startswith(APPEND_ONLY)]
    if primary == settings.address:
        return kept
    return [*kept, f"replicaof {primary} {settings.port}", f"{PRIORITY} {NEVER_PROMOTE}"]


def followed_primary(lines: Iterable[str]) -> str:
    """Return the address of the primary in a server's configuration lines, or "" if there is none."""
    directives = (line.split() for line in lines)
    return next((directive[1] for directive in directives if directive[:1] == ["replicaof"]), "")


def new_sentinel_lines(settings: Settings, primary: str) -> list[str]:
    """Return the configuration lines of a new Sentinel."""
    return [f"sentinel monitor {settings.cache} {primary} {settings.port} {settings.quorum}"]


def monitored_primary(lines: Iterable[str]) -> str:
    """Return the address of the primary in a Sentinel's configuration lines, or "" if there is none."""
    directives = (line.split() for line in lines)
    return next((directive[3] for directive in directives if directive[:2] == ["sentinel", "monitor"]), "")


def updated_sentinel_lines(lines: Iterable[str], settings: Settings) -> Iterator[str]:
    """Yield the state lines of a Sentinel's file. Update the quorum, and leave out nodes that were removed."""
    addresses = {"known-replica": settings.servers.values(), "known-sentinel": settings.sentinels.values()}
    for line in lines:
        words = line.split()
        if words[:1] != ["sentinel"] or words[1] not in STATE_DIRECTIVES:
            continue
        if words[1] == "monitor":
            yield " ".join([*words[:-1], str(settings.quorum)])
        elif words[1] not in addresses or words[3] in addresses[words[1]]:
            yield line
