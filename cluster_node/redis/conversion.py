"""Change a server from Redis to Valkey, or back, with its data.

Redis 7.4 and newer write version 12 of the snapshot format. Valkey 8 refuses that version, even from a primary.
Unless there are hashes with expiring fields, the content is the same as in version 11. The old server therefore
saves a snapshot with its replication offset. The new server reads it as version 11, and continues at that offset.
"""

import os
import pwd
from pathlib import Path

from cluster_node.redis.connection import Connection
from cluster_node.redis.saving import save
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import LOG_FOLDER, SNAPSHOT

NEWER, KNOWN = b"REDIS0012", b"REDIS0011"
DIGEST = 8  # size of the checksum at the end of a snapshot; a checksum of zeros is not verified
ANSWER_SECONDS, PAUSE_SECONDS = 60.0, 3600


def save_for_other_engine(settings: Settings) -> None:
    """If this node's server is about to be replaced by the other engine, save a snapshot for that engine.

    Writes are paused first. The append-only log is turned off, because it does not record the replication offset.
    """
    with Connection(settings.login, settings.address, settings.port, ANSWER_SECONDS) as server:
        if ("valkey_version" in server.info("server")) != (settings.engine == "valkey"):
            server.call("CLIENT", "PAUSE", PAUSE_SECONDS * 1000, "WRITE")
            server.call("CONFIG", "SET", "appendonly", "no")
            server.call("CONFIG", "REWRITE")
            save(server)


def take_over(settings: Settings) -> None:
    """Make the server's files readable for the configured engine, even if the other engine wrote them."""
    account, folder = pwd.getpwnam(settings.engine), Path(settings.state)
    for path in (*folder.parent.rglob("*"), folder.parent):
        if path.lstat().st_uid != account.pw_uid:
            os.chown(path, account.pw_uid, account.pw_gid, follow_symlinks=False)
    if settings.engine == "valkey":
        for path in (folder / SNAPSHOT, *(folder / LOG_FOLDER).glob("*.rdb")):
            if path.exists():
                make_readable(path)


def make_readable(path: Path) -> None:
    """Change the version of a snapshot to one that Valkey knows."""
    with path.open("r+b") as file:
        if file.read(len(NEWER)) == NEWER:
            file.seek(-DIGEST, os.SEEK_END)
            file.write(bytes(DIGEST))
            file.seek(0)
            file.write(KNOWN)
