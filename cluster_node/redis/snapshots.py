"""Write, test and restore snapshots of a cache. Usage: redis-snapshots STEP [FOLDER [TARGET]].

The steps are count, write, prove and put (cluster_cli/contract/snapshots.py). A snapshot consists of the server's
RDB file and the digests of some values. The step `prove` is the restore test: it checks the restored values
against those digests. That step does not read the cache's settings, because it runs on backup nodes, which do not
have them.
"""

import json
import os
import pwd
import shutil
import sys
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import Connection
from cluster_node.redis.samples import Sample, key_counts, sample_keys, sample_values, select_databases
from cluster_node.redis.saving import save_snapshot
from cluster_node.redis.settings import Settings, read_settings
from cluster_node.redis.snapshot_proof import METADATA_FILE, verify_snapshot
from cluster_node.redis.state import check_server
from cluster_node.redis.state_files import LOG_FOLDER, SNAPSHOT

REPLY_SECONDS = 60.0


def count_keys(settings: Settings) -> int:
    """Return the number of keys on this node."""
    with Connection(settings.login, settings.address, settings.port) as server:
        return sum(key_counts(server).values())


def write_snapshot(settings: Settings, folder: str) -> None:
    """Write a snapshot to a directory. Add the digests of sampled values that did not change during the save."""
    check_server(settings)
    with Connection(settings.login, settings.address, settings.port, REPLY_SECONDS) as server:
        keys = {number: sample_keys(server) for number in select_databases(server, key_counts(server))}
        before = {number: sample_values(server, keys[number]) for number in select_databases(server, keys)}
        save_snapshot(server)
        shutil.copyfile(f"{settings.state}/{SNAPSHOT}", f"{folder}/{SNAPSHOT}")
        after = {number: sample_values(server, keys[number]) for number in select_databases(server, keys)}
        memory = int(server.info("memory")["used_memory"])
    values = {number: unchanged_entries(before[number], after[number]) for number in keys}
    metadata = {"engine": settings.engine, "memory": memory, "values": values}
    Path(folder, METADATA_FILE).write_text(json.dumps(metadata), encoding="utf-8")


def unchanged_entries(before: Sample, after: Sample) -> Sample:
    """Return the entries that have the same digest and the same expiry time in both samples."""
    return {
        key: (digest, expires)
        for key, (digest, expires) in before.items()
        if key in after and after[key][0] == digest and abs(after[key][1] - expires) < 1
    }


def install_snapshot(settings: Settings, folder: str, target: str) -> None:
    """Turn the snapshot in `folder` into the data files of this node's server, below the directory `target`.

    The directory for the append-only log is left empty, so the server loads the snapshot and begins a new log.
    """
    data_dir = Path(f"{target}{settings.state}")
    (data_dir / LOG_FOLDER).mkdir(mode=0o750, parents=True)
    Path(folder, SNAPSHOT).rename(data_dir / SNAPSHOT)
    account = pwd.getpwnam(settings.engine)
    for name in (LOG_FOLDER, SNAPSHOT):
        os.chown(data_dir / name, account.pw_uid, account.pw_gid)


def main() -> None:
    """Execute the step that the command line names."""
    try:
        match sys.argv[1:]:
            case ["count"]:
                print(count_keys(read_settings()))
            case ["write", folder]:
                write_snapshot(read_settings(), folder)
            case ["prove", folder]:
                print(json.dumps(verify_snapshot(folder)))
            case ["put", folder, target]:
                install_snapshot(read_settings(), folder, target)
            case _:
                sys.exit(__doc__)
    except (RefusedError, OSError) as error:
        sys.exit(str(error))
