"""Convert a server from Redis to Valkey, or back, and keep its data.

Redis 7.4 and newer write version 12 of the snapshot format. Valkey 8 refuses that version, even if a primary sends
the snapshot for replication. But the content is the same as in version 11, unless there are hashes with expiring
fields. So the old server saves a snapshot that includes the replication offset, and this module relabels the
snapshot as version 11. The new server loads the snapshot, and continues replication at that offset.
"""

import os
import pwd
from pathlib import Path

from cluster_node.redis.append_only import stop_log
from cluster_node.redis.connection import Connection
from cluster_node.redis.saving import save_snapshot
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import LOG_FOLDER, SNAPSHOT

RDB_12_HEADER, RDB_11_HEADER = b"REDIS0012", b"REDIS0011"
CHECKSUM_BYTES = 8  # a snapshot ends with a checksum; if that checksum is all zeros, the server does not check it
REPLY_SECONDS, PAUSE_SECONDS = 60.0, 86400  # the pause ends when the server stops


def save_for_other_engine(settings: Settings) -> None:
    """If this node's server is about to be replaced by the other engine, save a snapshot for that engine.

    Writes are paused first. Once the snapshot exists, the append-only log is turned off, so that the new server
    loads the snapshot instead of the log. Only the snapshot records the replication offset.
    """
    with Connection(settings.login, settings.address, settings.port, REPLY_SECONDS) as server:
        if ("valkey_version" in server.info("server")) != (settings.engine == "valkey"):
            server.call("CLIENT", "PAUSE", PAUSE_SECONDS * 1000, "WRITE")
            save_snapshot(server)
            stop_log(server, settings)


def adopt_data_files(settings: Settings) -> None:
    """Make the server's files readable for the configured engine, even if the other engine wrote them."""
    account, folder = pwd.getpwnam(settings.engine), Path(settings.state)
    for path in (*folder.parent.rglob("*"), folder.parent):
        if path.lstat().st_uid != account.pw_uid:
            os.chown(path, account.pw_uid, account.pw_gid, follow_symlinks=False)
    if settings.engine == "valkey":
        for path in (folder / SNAPSHOT, *(folder / LOG_FOLDER).glob("*.rdb")):
            if path.exists():
                downgrade_snapshot(path)


def downgrade_snapshot(path: Path) -> None:
    """Change the format version of a snapshot from 12 to 11, so that Valkey can read it."""
    with path.open("r+b") as file:
        if file.read(len(RDB_12_HEADER)) == RDB_12_HEADER:
            file.seek(-CHECKSUM_BYTES, os.SEEK_END)
            file.write(bytes(CHECKSUM_BYTES))
            file.seek(0)
            file.write(RDB_11_HEADER)
