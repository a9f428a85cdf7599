"""Manage the two-site databases and shares on this node. Usage: sites STEP [ARGUMENT ...]

  run                      run the service
  guard                    run the service that makes a share read-only when its lease expires, that is, when the
                           site has been out of contact with the witness and the other site for too long
  healthy                  fail if the service's status file is missing or out of date
  record PAIR < RECORD     store the record of the active site, unless a newer record is stored
  confirm PAIR TERM        let this site accept writes without contacting the other site
  wake                     make the service check the server now; fail if the server still refuses writes
  hurry PAIR               copy the files of a share without the usual pause
  save PAIR FORK NAME      save the transactions after the position FORK to a file
  fetch PAIR NODE          receive a copy of the data from a node of the other site
  stop PAIR SEED TIME      stop the server, and prevent it from starting
  put PAIR seed|other      move the data directory aside; on the seed (the node that ran `fetch`), install the copy
  begin PAIR               start the server with the copied data
  release PAIR             allow the server to start again

PAIR is the name of a database or a share that has two sites.

The result is JSON. On failure, the program prints the reason and exits with code 1.
"""

import json
import os
import sys
import time
from collections.abc import Callable, Mapping
from dataclasses import asdict
from typing import Any

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.base.site_primary import wait_for_service
from cluster_node.base.steps import run_step
from cluster_node.sites import copy, extra_writes, service, store
from cluster_node.sites.peers import FRESH_SECONDS
from cluster_node.sites.record import Record
from cluster_node.sites.settings import read_all_pairs, read_any_pair
from cluster_node.sites.shares import lease_guard


def check_health() -> None:
    """Raise RefusedError if the service's status file for any database or share is missing or out of date."""
    for path in map(store.report_file, read_all_pairs()):
        if not os.path.exists(path) or time.time() - os.stat(path).st_mtime > FRESH_SECONDS:
            raise RefusedError(f"the service is not updating {path}")


def store_record(name: str) -> dict[str, Any]:
    """Read a record from standard input, and store it unless the stored one is newer. Return the newer record."""
    return asdict(store.keep_newer(read_any_pair(name).name, Record(**json.load(sys.stdin))))


def wake() -> None:
    """Ask the service to check the server now. Raises RefusedError if the server still refuses writes."""
    if not wait_for_service(Server()):
        raise RefusedError("the server does not accept writes")


STEPS: Mapping[str, Callable[..., Any]] = {
    "run": service.run,
    "guard": lease_guard.run,
    "healthy": check_health,
    "record": store_record,
    "confirm": lambda name, term: store.confirm(read_any_pair(name).name, int(term)),
    "wake": wake,
    "hurry": lambda name: store.request_copy(read_any_pair(name).name),
    "save": extra_writes.save,
    "fetch": copy.fetch,
    "stop": copy.stop,
    "put": copy.install_copy,
    "begin": copy.start_first_node,
    "release": copy.release,
}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, STEPS, pymysql.MySQLError)
