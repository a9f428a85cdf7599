"""Restore a database into a separate directory, up to a point in time. `restored_files.py` uses the result."""

import json
import os
import shutil
import sys
import time
from calendar import timegm
from contextlib import AbstractContextManager
from typing import Any

from cluster_node.backup import binlogs, moved_repository, results, shared_position
from cluster_node.backup.catalogue import fetched_position
from cluster_node.backup.engines import engine_of
from cluster_node.backup.replaced import refuse_unclear
from cluster_node.backup.repository import Repository
from cluster_node.backup.restore_plan import UTC, Plan, Request, choose, later_logs
from cluster_node.backup.restore_steps import replay, unpack_copies, unpack_logs
from cluster_node.backup.restored_files import directory_of
from cluster_node.backup.settings import PROGRAM_DATA, REQUESTS, Database, Settings, held
from cluster_node.backup.shared_position import Finish
from cluster_node.backup.stopwatch import Stopwatch
from cluster_node.backup.temporary_server import TemporaryServer
from cluster_node.base.errors import BusyError, RefusedError
from cluster_node.base.files import read_json
from cluster_node.mysql import positions

FETCH_TRIES = 20  # attempts to download binary logs, a second apart, while another process is downloading
SPACE_FACTOR = 2  # required free space, as a multiple of the size of the copies


def requested(name: str) -> Request:
    """Return the operator's restore request for a database, or an empty request if there is none."""
    try:
        request: Request = read_json(os.path.join(REQUESTS, f"{name}.json"))
        return request
    except FileNotFoundError:
        return {}


def plan(settings: Settings, database: Database, repository: Repository) -> dict[str, Any]:
    """Return what the restore request on standard input would do."""
    return describe(settings, database, repository, json.loads(sys.stdin.read() or "{}"))[0]


def restore(settings: Settings, database: Database, repository: Repository) -> dict[str, Any]:
    """Restore a database, and return a description."""
    name, engine = database["name"], engine_of(database)
    request = requested(name)
    with held(f"look-{name}", wait=False):
        stopwatch = Stopwatch()
        description, chosen = describe(settings, database, repository, request)
        folder = directory_of(name)
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(folder, mode=0o700)
        stopwatch.finish("decide")
        unpack_copies(repository, engine, chosen.copies, folder)
        logs = unpack_logs(repository, chosen.logs, folder)
        stopwatch.finish("fetch")
        data = engine.prepare(chosen.copies, folder)
        stopwatch.finish("prepare")
        start = chosen.copies[-1].position
        if request.get("group"):
            description["seat"] = {"group": request["group"], "sequence": request["sequence"]}
        with (
            position_writer(database, data, description, start) as finish,
            TemporaryServer(engine, data) as server,
        ):
            replay(server, database, logs, start, goal=chosen.goal, stop=chosen.stop)
            finish(server)
        stopwatch.finish("replay")
        for each in logs:
            shutil.rmtree(each.folder)
        return {
            **description, "socket": server.socket, "stages": stopwatch.stages, "seconds": stopwatch.total(),
            "request": request,
        }  # fmt: skip


def position_writer(
    database: Database, data: str, description: dict[str, Any], start: str
) -> AbstractContextManager[Finish]:
    """Return the context manager that stores the position in the restored files and adds it to `description`."""
    position = description.get("seat")
    if position and "sequence" in position:
        return shared_position.new_group(data, position, start)
    return shared_position.stored_position(database, data, position)


def describe(
    settings: Settings, database: Database, repository: Repository, request: Request
) -> tuple[dict[str, Any], Plan]:
    """Return a description of the restore, and its plan. Raises RefusedError if disk space is too low."""
    fetch_for(settings, database, repository, request)
    backups, _ = repository.snapshots()
    if not any(request.get(key) for key in ("at", "gtid", "backup", "seat")):
        refuse_unclear(backups, database["name"], time.time() - settings["keep"]["binlogs_seconds"])
    chosen, more = choose(database, backups, request), {}
    if request.get("seat"):
        start = chosen.copies[-1].position
        logs, position = shared_position.last_position(database, repository, chosen.logs, start)
        chosen, more = Plan(chosen.copies, logs, position["gtid"], chosen.stop), {"seat": position}
    count = sum(each.bytes for each in chosen.copies)
    free = shutil.disk_usage(PROGRAM_DATA).free
    if free < SPACE_FACTOR * count:
        raise RefusedError(
            f"{PROGRAM_DATA} has {free >> 20} MB free, and {SPACE_FACTOR * count >> 20} MB are needed"
        )
    last = (chosen.logs or chosen.copies)[-1].position
    description = {
        "copies": [each.id for each in chosen.copies], "binlogs": [each.id for each in chosen.logs],
        "bytes": count, "later": later_logs(backups, chosen, request),
        "from": chosen.copies[-1].position, "to": chosen.goal or (f"{chosen.stop} UTC" if chosen.stop else last),
        **more,
    }  # fmt: skip
    return description, chosen


def fetch_for(settings: Settings, database: Database, repository: Repository, request: Request) -> None:
    """Download binary logs if the request needs later ones than the repository has.

    If only one node is restored, all changes up to now are downloaded, so that this node has little to catch up on
    from the other nodes.
    """
    name = database["name"]
    if moved_repository.is_waiting(name):
        return
    began = time.time()
    for _ in range(FETCH_TRIES):
        backups, _ = repository.snapshots()
        reached = fetched_position(backups, name)
        until = (
            timegm(time.strptime(request["at"], UTC)) if request.get("at") else began if request.get("seat") else 0
        )
        late = until > results.fetched_until(name)
        if not reached or (not late and positions.reaches(reached, request.get("gtid", ""))):
            return
        try:
            binlogs.fetch(settings, database, repository)
        except BusyError:
            time.sleep(1)
        except RefusedError as error:  # the existing logs may be enough
            print(f"no more binary logs are fetched: {error}", file=sys.stderr)
            return
