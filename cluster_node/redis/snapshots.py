"""Write, test and restore snapshots of a cache. Usage: redis-snapshots STEP [FOLDER [TARGET]].

The steps are count, write, prove and put (cluster_cli/contract/snapshots.py). A snapshot consists of the server's
RDB file and the digests of some values. `prove`, the restore test, compares those digests. It runs on backup
nodes, which do not have the settings of the cache.
"""

import json
import os
import pwd
import shutil
import sys
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import Connection
from cluster_node.redis.samples import Sample, databases, each_database, sample, some_keys
from cluster_node.redis.saving import save
from cluster_node.redis.settings import Settings, read_settings
from cluster_node.redis.snapshot_proof import ABOUT, prove
from cluster_node.redis.state import check_server
from cluster_node.redis.state_files import LOG_FOLDER, SNAPSHOT

ANSWER_SECONDS = 60.0


def count(settings: Settings) -> int:
    """Return the number of keys on this node."""
    with Connection(settings.login, settings.address, settings.port) as server:
        return sum(databases(server).values())


def write(settings: Settings, folder: str) -> None:
    """Write a snapshot to a directory, with digests of sampled values that did not change while it was saved."""
    check_server(settings)
    with Connection(settings.login, settings.address, settings.port, ANSWER_SECONDS) as server:
        keys = {number: some_keys(server) for number in each_database(server, databases(server))}
        before = {number: sample(server, keys[number]) for number in each_database(server, keys)}
        save(server)
        shutil.copyfile(f"{settings.state}/{SNAPSHOT}", f"{folder}/{SNAPSHOT}")
        after = {number: sample(server, keys[number]) for number in each_database(server, keys)}
        memory = int(server.info("memory")["used_memory"])
    values = {number: unchanged(before[number], after[number]) for number in keys}
    about = {"engine": settings.engine, "memory": memory, "values": values}
    Path(folder, ABOUT).write_text(json.dumps(about), encoding="utf-8")


def unchanged(before: Sample, after: Sample) -> Sample:
    """Return the values that are the same in both samples, and expire at the same time."""
    return {
        key: (digest, expires)
        for key, (digest, expires) in before.items()
        if key in after and after[key][0] == digest and abs(after[key][1] - expires) < 1
    }


def put(settings: Settings, folder: str, target: str) -> None:
    """Create the files of this node's server below `target` from a snapshot.

    The directory for the append-only log is left empty, so the server loads the snapshot and begins a new log.
    """
    state = Path(f"{target}{settings.state}")
    (state / LOG_FOLDER).mkdir(mode=0o750, parents=True)
    Path(folder, SNAPSHOT).rename(state / SNAPSHOT)
    account = pwd.getpwnam(settings.engine)
    for name in (LOG_FOLDER, SNAPSHOT):
        os.chown(state / name, account.pw_uid, account.pw_gid)


def main() -> None:
    """Execute the step in the arguments."""
    try:
        match sys.argv[1:]:
            case ["count"]:
                print(count(read_settings()))
            case ["write", folder]:
                write(read_settings(), folder)
            case ["prove", folder]:
                print(json.dumps(prove(folder)))
            case ["put", folder, target]:
                put(read_settings(), folder, target)
            case _:
                sys.exit(__doc__)
    except (RefusedError, OSError) as error:
        sys.exit(str(error))
