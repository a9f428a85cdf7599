"""Replace the data of this node's database, or put the previous data back. `cluster restore` runs these steps.

The "restored copy" is the data from a backup that this node receives.

  look                    report the state of the data, together with the stored note (see the step `note`)
  note < NOTE             store a note: a JSON record that describes the restore in progress
  room BYTES              fail if there is no room for a restored copy beside the current data
  receive < TAR           unpack a restored copy beside the current data
  received BYTES          mark the restored copy as complete
  stop                    stop the server, and keep it from starting, even at boot
  release                 allow the server to start again
  put                     move the data aside, and replace it with the restored copy; if there is no copy, leave
                          the data directory empty
  back                    put the previous data back, and move the restored data aside
  begin SEQUENCE DOMAIN   MariaDB: start the server on the restored data, before the other nodes; new GTIDs get
                          sequence numbers above SEQUENCE
  begin < SET             MySQL: start the server on the restored data, before the other nodes; the server never
                          assigns the GTIDs in the GTID set SET
  spend < SET             MySQL only: start the server without replication, and mark the GTIDs in SET as used
  seat < POSITION         store the position of the restored copy, so that the server can replicate from there;
                          POSITION has the format {history: [GTID, ...], group, seqno}
  settle < POSITION       MySQL only: start the server on the restored data without replication, check its
                          position, and remove the replication settings that came with the copy
  join                    start the server, and do not wait until it is ready
  forget                  delete all data that was moved aside, and the note

Each step prints its result as JSON. If a step fails, it prints the reason on stderr and exits with code 1.

If a step is interrupted, run it again, and it continues where it stopped. Directories are renamed atomically, so
their names show how far the step got. Only `forget` deletes data.
"""

import json
import sys
from collections.abc import Callable
from contextlib import nullcontext
from typing import Any

from cluster_node.backup_source.exchange.data_directory import DataDirectory
from cluster_node.backup_source.exchange.engine import Engine
from cluster_node.backup_source.exchange.mariadb import MariaDB
from cluster_node.backup_source.exchange.mysql import MySQL
from cluster_node.backup_source.exchange.steps import Steps
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.locks import hold_lock

SETTINGS_FILE = "/etc/cluster/backup-source.json"
LOCK_FILE = "/run/cluster-exchange.lock"  # makes a step wait while an earlier step is still running
ENGINES: dict[str, type[Engine]] = {"mariadb": MariaDB, "mysql": MySQL}


def step_functions(engine: Engine) -> dict[str, Callable[..., Any]]:
    """Return the function of each step, by step name."""
    common = Steps(engine, DataDirectory(engine))
    return {
        "look": common.state, "note": common.store_note, "room": common.check_space, "receive": common.receive,
        "received": common.mark_received, "stop": common.stop, "put": common.replace_data,
        "back": common.undo_replace, "release": common.release, "begin": engine.start_as_first,
        "spend": engine.reserve_gtids, "seat": common.write_position, "settle": engine.prepare_to_join,
        "join": common.join, "forget": common.delete_kept_data,
    }  # fmt: skip


def main() -> int:
    """Execute one step, and print its result."""
    name, *arguments = sys.argv[1:] or [""]
    try:
        functions = step_functions(ENGINES[read_json(SETTINGS_FILE)["engine"]]())
        if name not in functions:
            print(__doc__, file=sys.stderr)
            return 1
        with nullcontext() if name == "look" else hold_lock(LOCK_FILE):
            print(json.dumps(functions[name](*arguments) or {}))
    except (OSError, RefusedError) as error:
        print(error, file=sys.stderr)
        return 1
    return 0
