"""Restore a database into a separate directory, up to a point in time.

restored_files.py can then run a server on the restored files, or send them to a node.
"""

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
from cluster_node.backup.engines import get_engine
from cluster_node.backup.replaced import refuse_if_ambiguous
from cluster_node.backup.repository import Repository
from cluster_node.backup.restore_plan import TIME_FORMAT, Plan, Request, choose_plan, count_later_logs
from cluster_node.backup.restore_steps import replay, unpack_copies, unpack_logs
from cluster_node.backup.restored_files import restore_directory
from cluster_node.backup.settings import DATA_DIR, REQUESTS_DIR, Database, Settings, hold_lock
from cluster_node.backup.shared_position import FinishCallback
from cluster_node.backup.stopwatch import Stopwatch
from cluster_node.backup.temporary_server import TemporaryServer
from cluster_node.base.errors import BusyError, RefusedError
from cluster_node.base.files import read_json
from cluster_node.mysql import positions

FETCH_ATTEMPTS = 20  # attempts to download binary logs; if another process is downloading, retry after 1 s
SPACE_FACTOR = 2  # required free space, as a multiple of the size of the full and incremental backups


def read_request(name: str) -> Request:
    """Return the operator's restore request for a database, or an empty request if there is none."""
    try:
        request: Request = read_json(os.path.join(REQUESTS_DIR, f"{name}.json"))
        return request
    except FileNotFoundError:
        return {}


def describe_plan(settings: Settings, database: Database, repository: Repository) -> dict[str, Any]:
    """Return what the restore request on standard input would do."""
    return prepare_plan(settings, database, repository, json.loads(sys.stdin.read() or "{}"))[0]


def restore(settings: Settings, database: Database, repository: Repository) -> dict[str, Any]:
    """Restore a database, and return a description of the restore."""
    name, engine = database["name"], get_engine(database)
    request = read_request(name)
    with hold_lock(f"look-{name}", wait=False):
        stopwatch = Stopwatch()
        description, plan = prepare_plan(settings, database, repository, request)
        folder = restore_directory(name)
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(folder, mode=0o700)
        stopwatch.finish("decide")
        unpack_copies(repository, engine, plan.copies, folder)
        logs = unpack_logs(repository, plan.logs, folder)
        stopwatch.finish("fetch")
        data_dir = engine.prepare(plan.copies, folder)
        stopwatch.finish("prepare")
        start = plan.copies[-1].position
        if request.get("group"):
            description["seat"] = {"group": request["group"], "sequence": request["sequence"]}
        with (
            position_writer(database, data_dir, description, start) as finish,
            TemporaryServer(engine, data_dir) as server,
        ):
            replay(server, database, logs, start, goal=plan.goal, stop=plan.stop)
            finish(server)
        stopwatch.finish("replay")
        for unpacked in logs:
            shutil.rmtree(unpacked.folder)
        return {
            **description, "socket": server.socket, "stages": stopwatch.stages, "seconds": stopwatch.total(),
            "request": request,
        }  # fmt: skip


def position_writer(
    database: Database, data_dir: str, description: dict[str, Any], start: str
) -> AbstractContextManager[FinishCallback]:
    """Return a context manager that writes the replication position to the restored files and to `description`."""
    position = description.get("seat")
    if position and "sequence" in position:
        return shared_position.storing_new_group(data_dir, position, start)
    return shared_position.storing_position(database, data_dir, position)


def prepare_plan(
    settings: Settings, database: Database, repository: Repository, request: Request
) -> tuple[dict[str, Any], Plan]:
    """Return a description of the restore, and its plan. Raises RefusedError if disk space is too low."""
    fetch_error = fetch_needed_binlogs(settings, database, repository, request)
    backups, _ = repository.snapshots()
    if not any(request.get(key) for key in ("at", "gtid", "backup", "seat")):
        refuse_if_ambiguous(backups, database["name"], time.time() - settings["keep"]["binlogs_seconds"])
    try:
        plan, extra_fields = choose_plan(database, backups, request), {}
    except RefusedError as error:
        if fetch_error:
            raise RefusedError(f"{error}; later binary logs cannot be downloaded: {fetch_error}") from error
        raise
    if request.get("seat"):
        start = plan.copies[-1].position
        logs, position = shared_position.last_position(database, repository, plan.logs, start)
        plan, extra_fields = Plan(plan.copies, logs, position["gtid"], plan.stop), {"seat": position}
    size = sum(backup.bytes for backup in plan.copies)
    free = shutil.disk_usage(DATA_DIR).free
    if free < SPACE_FACTOR * size:
        raise RefusedError(
            f"{DATA_DIR} has {free >> 20} MB free, but the restore needs {SPACE_FACTOR * size >> 20} MB"
        )
    last_position = (plan.logs or plan.copies)[-1].position
    description = {
        "copies": [backup.id for backup in plan.copies], "binlogs": [backup.id for backup in plan.logs],
        "bytes": size, "later": count_later_logs(backups, plan, request),
        "from": plan.copies[-1].position, "to": plan.goal or (f"{plan.stop} UTC" if plan.stop else last_position),
        **extra_fields,
    }  # fmt: skip
    return description, plan


def fetch_needed_binlogs(settings: Settings, database: Database, repository: Repository, request: Request) -> str:
    """Download binary logs if the request needs changes that are not in the repository yet.

    Return why the download failed, or "". A failure is not fatal, because the existing logs may be enough.

    If only one node is restored, all changes up to now are downloaded. The restored node then has only a few
    changes left to fetch from the other nodes.
    """
    name = database["name"]
    if moved_repository.awaits_restore(name):
        return ""
    started = time.time()
    for _ in range(FETCH_ATTEMPTS):
        backups, _ = repository.snapshots()
        reached = fetched_position(backups, name)
        until = (
            timegm(time.strptime(request["at"], TIME_FORMAT))
            if request.get("at")
            else started
            if request.get("seat")
            else 0
        )
        is_behind = until > results.fetched_until(name)
        if not reached or (not is_behind and positions.reaches(reached, request.get("gtid", ""))):
            return ""
        try:
            binlogs.fetch(settings, database, repository)
        except BusyError:
            time.sleep(1)
        except RefusedError as error:
            print(f"cannot download more binary logs: {error}", file=sys.stderr)
            return str(error)
    return ""
