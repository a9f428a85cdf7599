"""The configuration files that the server and Sentinel rewrite themselves.

This module changes them only while the server or Sentinel is stopped. It keeps only the state that the process
recorded itself, such as the current primary. Other lines are dropped: all settings are in the files that the role
writes, and a line written by one engine can be invalid for the other.
"""

import os
import pwd
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from cluster_node.base.files import write_atomically
from cluster_node.redis.settings import Settings

SERVER, SENTINEL = "server.conf", "sentinel.conf"
SNAPSHOT, LOG_FOLDER = "dump.rdb", "appendonlydir"  # the data
APPEND_ONLY = "appendonly "  # begins the line that says whether the server reads an append-only log
# The directives in which Sentinel records its state.
RECORDED = ("myid", "monitor", "config-epoch", "leader-epoch", "current-epoch", "known-replica", "known-sentinel")


def read_lines(path: Path) -> list[str]:
    """Return the lines of a file; empty if it does not exist."""
    return path.read_text(encoding="utf-8").splitlines() if path.exists() else []


def has_append_only_file(settings: Settings) -> bool:
    """Return whether a complete append-only log exists. A server starts empty if its expected log is missing."""
    folder = Path(settings.state)
    return any((folder / LOG_FOLDER).glob("*.manifest")) or (folder / "appendonly.aof").exists()  # before Redis 7


def write_lines(settings: Settings, path: Path, lines: Iterable[str]) -> None:
    """Replace a file. The server's account becomes its owner, because the server rewrites it too."""
    account = pwd.getpwnam(settings.engine)
    path.parent.mkdir(mode=0o750, parents=True, exist_ok=True)
    os.chown(path.parent, account.pw_uid, account.pw_gid)
    write_atomically(path, "".join(f"{line}\n" for line in lines), 0o640)
    os.chown(path, account.pw_uid, account.pw_gid)


def following(lines: Sequence[str], settings: Settings, primary: str) -> list[str]:
    """Return the configuration lines that make the server follow `primary`, unless it is the primary itself."""
    kept = [line for line in lines if line.startswith(APPEND_ONLY)]
    return kept if primary == settings.address else [*kept, f"replicaof {primary} {settings.port}"]


def followed(lines: Iterable[str]) -> str:
    """Return the address of the primary in a server's configuration lines; empty if there is none."""
    words = (line.split() for line in lines)
    return next((row[1] for row in words if row[:1] == ["replicaof"]), "")


def watching(settings: Settings, primary: str) -> list[str]:
    """Return the configuration lines of a new Sentinel."""
    return [f"sentinel monitor {settings.cache} {primary} {settings.port} {settings.quorum}"]


def monitored(lines: Iterable[str]) -> str:
    """Return the address of the primary in a Sentinel's configuration lines; empty if there is none."""
    words = (line.split() for line in lines)
    return next((row[3] for row in words if row[:2] == ["sentinel", "monitor"]), "")


def current(lines: Iterable[str], settings: Settings) -> Iterator[str]:
    """Yield the state lines of a Sentinel's file, with the quorum updated and removed nodes left out."""
    addresses = {"known-replica": settings.servers.values(), "known-sentinel": settings.sentinels.values()}
    for line in lines:
        words = line.split()
        if words[:1] != ["sentinel"] or words[1] not in RECORDED:
            continue
        if words[1] == "monitor":
            yield " ".join([*words[:-1], str(settings.quorum)])
        elif words[1] not in addresses or words[3] in addresses[words[1]]:
            yield line
