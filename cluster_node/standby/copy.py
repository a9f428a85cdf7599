"""Create the standby's copy (a delayed replica) of a database from one of the database's nodes."""

import json
import os
import shutil
import time
from pathlib import Path
from typing import Any

from cluster_node.base import locks
from cluster_node.base.commands import run
from cluster_node.base.data_unit import last_log_lines
from cluster_node.base.errors import BusyError, RefusedError
from cluster_node.mariadb.receive import prepare, receive
from cluster_node.mysql.source_selection import describe_unusable_nodes, query_states, usable_sources
from cluster_node.standby import settings, units
from cluster_node.standby.progress import read_progress, write_progress


def copy(name: str, again: str = "") -> dict[str, Any]:
    """Create the copy of a database if there is none. If `again` is not empty, replace an existing copy."""
    node_settings = settings.read_settings()
    config = settings.database_settings(node_settings, name)
    if settings.has_copy(name) and not again:
        return {"bytes": 0}
    if settings.is_held(name):
        raise RefusedError(f"the copy of `{name}` is held; release it with `cluster db release`")
    try:
        with locks.hold_lock(os.path.join(settings.RUN, f"standby-{name}.lock"), wait=False):
            return replace_copy(node_settings, config, name)
    except BusyError as error:
        megabytes = read_progress(name).get("bytes", 0) >> 20
        raise RefusedError(f"`{name}` is already being copied; {megabytes} MB have arrived") from error


def replace_copy(node_settings: settings.Settings, config: settings.Database, name: str) -> dict[str, Any]:
    """Create a copy from the least loaded node, and put it in place. Return a report."""
    started_at = time.monotonic()
    nodes, errors = query_states(node_settings, config)
    if not (sources := usable_sources(nodes)):
        raise RefusedError(f"no node of `{name}` can provide a copy: {describe_unusable_nodes(nodes, errors)}")
    incoming = settings.database_path(name, "incoming")
    shutil.rmtree(incoming, ignore_errors=True)
    os.mkdir(incoming, mode=0o700)
    received = receive(sources[0], incoming, lambda byte_count: write_progress(name, byte_count, "copying"))
    write_progress(name, received["bytes"], "preparing")
    prepare(incoming)
    position = json.dumps({"position": received["position"], "donor": sources[0].name})
    Path(incoming, os.path.basename(settings.new_copy_file(name))).write_text(position, encoding="utf-8")
    run("chown", "--recursive", "--no-dereference", "mysql:mysql", incoming)
    old_data_dir = put_in_place(name, incoming)
    write_progress(name, received["bytes"], "done")
    seconds = round(time.monotonic() - started_at, 1)
    return {"bytes": received["bytes"], "seconds": seconds, "donor": sources[0].name, "aside": old_data_dir}


def put_in_place(name: str, incoming: str) -> str:
    """Replace the data with a received copy. Return the new path of the old data, or "" if there was none."""
    data, old_data_dir = settings.data_directory(name), ""
    if os.path.isdir(data):
        run("systemctl", "stop", units.follow_unit(name), units.server_unit(name))
        old_data_dir = settings.database_path(name, time.strftime("before-%Y%m%dT%H%M%S"))
        os.rename(data, old_data_dir)
    os.rename(incoming, data)
    if old_data_dir:
        try:
            run("systemctl", "start", units.server_unit(name), units.follow_unit(name))
        except RefusedError as error:
            raise RefusedError(f"{error}\nThe server's log:\n{last_log_lines(units.server_unit(name))}") from None
    return old_data_dir
